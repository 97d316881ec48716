package dev.gamut.cli.table;

import dev.gamut.base.JsonFields;
import dev.gamut.base.Text;
import dev.gamut.cli.CommandException;
import dev.gamut.cli.ExitCode;
import dev.gamut.cli.NodeReleases;
import dev.gamut.cli.TcpClient;
import dev.gamut.cli.data.DataCommand;
import dev.gamut.cli.data.Tables;
import dev.gamut.client.core.Call;
import dev.gamut.client.core.Reply;
import dev.gamut.model.Catalog;
import dev.gamut.model.Table;
import dev.gamut.model.TableSpec;
import dev.gamut.model.User;
import dev.gamut.wire.CatalogChange;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// `gamut table rename`.
@Command(
    name = "rename",
    description = {
      "Rename a table and its indexes, without moving data.",
      "",
      "The previous name stops working immediately. Privileges, consumer positions and Redis"
          + " databases refer to names, and do not follow the table."
    },
    footer = {
      "",
      "Example:",
      "  gamut table rename stock stock-old",
      "",
      "Exit codes: 0 renamed; 1 the table was not found, or the new name is taken; 2 the name is"
          + " invalid, or the table is being altered; 3 the outcome is unknown; 4 not applied."
    })
public final class RenameCommand extends DataCommand.OfTable {
  @Parameters(
      index = "1",
      paramLabel = "NAME",
      description = "A lowercase letter, then a-z, 0-9, - or _.")
  private String newName = "";

  @Option(
      names = "--force",
      description =
          "Rename the table even if unreachable nodes could continue to serve it by its old name.")
  private boolean force;

  @Override
  public ExitCode run(TcpClient client) throws InterruptedException {
    client.forceNameChanges(force);

    try {
      var _ = TableSpec.local(newName);
    } catch (IllegalArgumentException e) {
      throw CommandException.usage(String.valueOf(e.getMessage()), "Choose another name.");
    }
    long timeout = connection.timeoutNanos();
    Table table = Tables.find(client, tableName, timeout);
    CatalogChange rename = new CatalogChange.RenameTable(tableName, newName);
    NodeReleases.requireSupported(client.members(timeout));
    long version = client.change(new Call.Change(rename, timeout));
    output.sayDone(
        "renamed " + tableName + " to " + newName,
        JsonFields.of("table", newName, "previous", tableName, "catalogVersion", version));
    List<String> users = usersOfPreviousName(client);
    if (!users.isEmpty()) {
      output.progress(
          Text.format(
              "privileges on %s do not apply to %s: see `gamut user grant` for %s",
              tableName, newName, String.join(", ", users)));
    }
    if (table.spec().changesMillis() > 0) {
      output.progress(
          "consumers of "
              + tableName
              + " do not follow the rename: they start again without their positions");
    }
    return ExitCode.DONE;
  }

  /// Returns nobody if the caller may not list users.
  private List<String> usersOfPreviousName(TcpClient client) throws InterruptedException {
    return client.ask(new Call.GetUsers(connection.timeoutNanos()))
            instanceof Reply.CatalogIs(Catalog catalog)
        ? catalog.users().values().stream()
            .filter(user -> user.rights().containsKey(tableName))
            .map(User::name)
            .toList()
        : List.of();
  }
}
