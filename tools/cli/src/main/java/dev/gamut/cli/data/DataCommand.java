package dev.gamut.cli.data;

import dev.gamut.backup.BackupException;
import dev.gamut.cli.CommandException;
import dev.gamut.cli.ConnectionOptions;
import dev.gamut.cli.ExitCode;
import dev.gamut.cli.OutputOptions;
import dev.gamut.cli.TcpClient;
import dev.gamut.cli.diagnosis.Diagnosis;
import java.io.IOException;
import java.util.concurrent.Callable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/// A command that asks a cluster something.
public abstract class DataCommand implements Callable<Integer> {
  @Mixin public OutputOptions output = new OutputOptions();
  @Mixin public ConnectionOptions connection = new ConnectionOptions();

  @Spec private CommandSpec command = CommandSpec.create();

  /// Asks, says what came of it, and returns how it ended.
  public abstract ExitCode run(TcpClient client) throws IOException, InterruptedException;

  @Override
  public final Integer call() throws IOException, InterruptedException {
    try (TcpClient client = connection.open()) {
      client.onUnreachable(output::reportUnreachable);
      return runExplaining(client).code();
    }
  }

  private ExitCode runExplaining(TcpClient client) throws IOException, InterruptedException {
    try {
      return run(client);
    } catch (CommandException failure) {
      throw Diagnosis.explain(failure, command, client, connection);
    } catch (BackupException failure) {
      throw Diagnosis.explain(CommandException.of(failure), command, client, connection);
    }
  }

  /// A command about one table.
  public abstract static class OfTable extends DataCommand {
    @Parameters(index = "0", paramLabel = "TABLE", description = "The table name.")
    public String tableName = "";
  }
}
