package dev.gamut.cli.user;

import dev.gamut.base.Bytes;
import dev.gamut.base.JsonFields;
import dev.gamut.base.NameSuggestions;
import dev.gamut.base.Text;
import dev.gamut.cli.CommandException;
import dev.gamut.cli.ExitCode;
import dev.gamut.cli.TcpClient;
import dev.gamut.cli.data.DataCommand;
import dev.gamut.cli.user.TokenFolder.Token;
import dev.gamut.client.core.Call;
import dev.gamut.client.core.Reply;
import dev.gamut.model.Right;
import dev.gamut.model.User;
import dev.gamut.wire.CatalogChange;
import dev.gamut.wire.CatalogChange.SetUser;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/// `gamut user`.
@Command(
    name = "user",
    description = "Manage users and their privileges.",
    synopsisSubcommandLabel = "COMMAND",
    subcommands = {
      UserCommand.CreateCommand.class,
      UserCommand.ListCommand.class,
      UserCommand.AlterCommand.class,
      UserCommand.GrantCommand.class,
      UserCommand.RevokeCommand.class,
      UserCommand.DropCommand.class
    })
public final class UserCommand implements Runnable {
  @Spec private CommandSpec spec = CommandSpec.create();

  @Override
  public void run() {
    throw new ParameterException(spec.commandLine(), "no user command is specified");
  }

  /// A command that sets a user, and may give it a token.
  abstract static class SetCommand extends DataCommand {
    @Parameters(
        paramLabel = "USER",
        description = "The user name: a letter, followed by letters, digits, -, _, . or @.")
    String name = "";

    @Mixin RightOptions options = new RightOptions();

    @Option(
        names = "--save",
        paramLabel = "DIR",
        description =
            "Write the token and ca.crt to this directory instead of printing the token."
                + " The directory can be used with --credentials and by clients.")
    @Nullable Path folder;

    /// @param rights that it is to have, or has where they are no part of the change
    /// @param token null for the one that it has
    ExitCode set(
        TcpClient client, SortedMap<String, Right> rights, @Nullable Token token, SetUser.Part part)
        throws IOException, InterruptedException {
      User user = user(rights, token);
      CatalogChange change = new SetUser(user, part);
      if (folder == null || token == null) {
        change(client, change);
      } else {
        try (TokenFolder saved = new TokenFolder(folder, token, connection.credentials())) {
          change(client, change);
          saved.keep();
        }
      }
      List<String> lines = new ArrayList<>(List.of(name + " " + RightOptions.text(rights)));
      Map<String, Object> fields = UserView.map(user);
      if (folder != null) {
        lines.add("Credentials: " + folder);
        fields.put("folder", folder.toString());
      } else if (token != null) {
        lines.add("Token (shown only once): " + token.text());
        fields.put("token", token.text());
      }
      output.sayDone(String.join("\n", lines), fields);
      String notice = RightOptions.notice(rights, client.catalog(connection.timeoutNanos()));
      if (notice != null) {
        output.progress(notice);
      }
      return ExitCode.DONE;
    }

    private void change(TcpClient client, CatalogChange change) throws InterruptedException {
      try {
        client.change(new Call.Change(change, connection.timeoutNanos()));
      } catch (CommandException failure) {
        throw failure.exit() == ExitCode.UNKNOWN
            ? failure.adding(
                "If `gamut user list` shows "
                    + name
                    + ", the user has a token that was never displayed. Replace it with `gamut"
                    + " user alter "
                    + name
                    + " --new-token`.")
            : failure;
      }
    }

    private User user(SortedMap<String, Right> rights, @Nullable Token token) {
      try {
        return new User(name, token == null ? Bytes.EMPTY : token.digest(), rights);
      } catch (IllegalArgumentException e) {
        throw CommandException.usage(e.getMessage() + "", "See `gamut user --help`.");
      }
    }
  }

  @Command(
      name = "create",
      description = {
        "Create a user for an application or a person.",
        "",
        "The user authenticates with a token, which is printed only once: the cluster"
            + " stores only its hash. Tokens are enforced in clusters with TLS; in other"
            + " clusters, access is unrestricted. The write privilege includes read, and the"
            + " admin privilege includes both. The tables do not have to exist yet."
      },
      footer = {
        "",
        "Examples:",
        "  gamut user create ann --read stock --write carts,orders --admin drafts",
        "  gamut user create shop --write carts --save shop-credentials",
        "  gamut user create jobs --write gamut.locks  # can use locks and leader election",
        "  gamut user create ops --admin '*'",
        "  gamut user create nightly --backup-role  # can back up the cluster",
        "  gamut user create prometheus  # can read only status and metrics",
        "",
        "Exit codes: 0 created; 1 the user already exists; 2 usage; 3 the outcome is"
            + " unknown; 4 not applied."
      })
  static final class CreateCommand extends SetCommand {
    @Override
    public ExitCode run(TcpClient client) throws IOException, InterruptedException {
      ExitCode exit = set(client, options.rights(), Token.random(), SetUser.Part.NEW);
      if (!options.areGiven()) {
        output.progress(
            "("
                + name
                + " can read status and metrics; `gamut user grant` gives access to tables)");
      }
      return exit;
    }
  }

  @Command(
      name = "alter",
      description = {
        "Replace a user's privileges or token.",
        "",
        "The specified privileges replace all existing ones; if you specify none, they are"
            + " unchanged. To add or remove individual privileges, use `gamut user grant` or"
            + " `gamut user revoke`. A new token invalidates the old one immediately."
      },
      footer = {
        "",
        "Examples:",
        "  gamut user alter ann --read stock,orders",
        "  gamut user alter ann --new-token",
        "",
        "Exit codes: 0 changed; 1 user not found; 2 usage; 3 the outcome is unknown; 4 not"
            + " applied."
      })
  static final class AlterCommand extends SetCommand {
    @Option(names = "--new-token", description = "Replace the user's token.")
    private boolean hasNewToken;

    @Override
    public ExitCode run(TcpClient client) throws IOException, InterruptedException {
      if (!options.areGiven() && !hasNewToken) {
        throw CommandException.usage(
            "no change is specified for user " + name,
            "Specify --read, --write or --admin with tables, or --new-token.");
      }
      if (folder != null && !hasNewToken) {
        throw CommandException.usage(
            "nothing to save: the cluster does not store the token of " + name,
            "Add --new-token, or omit --save.");
      }
      User known = UserView.find(client, name, connection.timeoutNanos());
      if (!options.areGiven()) {
        return set(client, known.rights(), Token.random(), SetUser.Part.TOKEN);
      }
      ExitCode exit =
          hasNewToken
              ? set(client, options.rights(), Token.random(), SetUser.Part.TOKEN_AND_RIGHTS)
              : set(client, options.rights(), null, SetUser.Part.RIGHTS);
      SortedMap<String, Right> ended = new TreeMap<>(known.rights());
      User now = new User(name, Bytes.EMPTY, options.rights());
      ended.entrySet().removeIf(had -> now.may(had.getValue(), had.getKey()));
      if (!ended.isEmpty()) {
        output.progress(
            "(no longer "
                + RightOptions.text(ended)
                + "; use `gamut user grant` to add privileges without replacing the others)");
      }
      return exit;
    }
  }

  /// A command that changes some rights, and leaves the others as they are.
  abstract static class ChangeCommand extends DataCommand {
    @Parameters(paramLabel = "USER", description = "The user name.")
    private String name = "";

    @Mixin private RightOptions options = new RightOptions();

    ExitCode change(TcpClient client, boolean isGrant) throws InterruptedException {
      if (!options.areGiven()) {
        throw CommandException.usage(
            "no privileges are specified for user " + name,
            "Specify --read TABLE, --write TABLE or --admin TABLE.");
      }
      var _ = UserView.find(client, name, connection.timeoutNanos());
      SortedMap<String, Right> rights = options.rights();
      client.change(
          new Call.Change(
              new CatalogChange.ChangeRights(name, rights, isGrant), connection.timeoutNanos()));
      User now = UserView.find(client, name, connection.timeoutNanos());
      output.sayDone(name + " " + RightOptions.text(now.rights()), UserView.map(now));
      String notice =
          isGrant
              ? RightOptions.notice(rights, client.catalog(connection.timeoutNanos()))
              : rights.entrySet().stream().anyMatch(each -> now.may(each.getValue(), each.getKey()))
                  ? "(a privilege on all tables, '*', still includes the revoked access)"
                  : null;
      if (notice != null) {
        output.progress(notice);
      }
      return ExitCode.DONE;
    }
  }

  @Command(
      name = "grant",
      description = "Grant additional privileges to a user.",
      footer = {
        "",
        "Examples:",
        "  gamut user grant ann --write orders",
        "  gamut user grant jobs --write gamut.locks",
        "",
        "Exit codes: 0 granted; 1 user not found; 2 usage; 3 the outcome is unknown; 4 not"
            + " applied."
      })
  static final class GrantCommand extends ChangeCommand {
    @Override
    public ExitCode run(TcpClient client) throws InterruptedException {
      return change(client, true);
    }
  }

  @Command(
      name = "revoke",
      description = {
        "Revoke privileges from a user.",
        "",
        "Revoking write access to a table leaves read access. Revoking read access removes"
            + " all privileges on the table."
      },
      footer = {
        "",
        "Examples:",
        "  gamut user revoke ann --write orders",
        "  gamut user revoke ann --read salaries",
        "",
        "Exit codes: 0 revoked; 1 user not found; 2 usage; 3 the outcome is unknown; 4 not"
            + " applied."
      })
  static final class RevokeCommand extends ChangeCommand {
    @Override
    public ExitCode run(TcpClient client) throws InterruptedException {
      return change(client, false);
    }
  }

  @Command(
      name = "list",
      description = "List the users and their privileges.",
      footer = {
        "",
        "Examples:",
        "  gamut user list",
        "  gamut user list --output json",
        "",
        "Exit codes: 0 success; 4 no node responded in time."
      })
  static final class ListCommand extends DataCommand {
    private static final DateTimeFormatter TIME =
        DateTimeFormatter.ofPattern("yyyy-MM-dd HH:mm", Locale.ROOT)
            .withZone(ZoneId.systemDefault());

    @Override
    public ExitCode run(TcpClient client) throws InterruptedException {
      Map<String, User> users = UserView.all(client, connection.timeoutNanos());
      int width = users.keySet().stream().mapToInt(String::length).max().orElse(0);
      List<String> lines = new ArrayList<>();
      for (User user : users.values()) {
        lines.add(
            Text.format(
                "%s%s  since %s  %s",
                user.name(),
                " ".repeat(width - user.name().length()),
                TIME.format(Instant.ofEpochMilli(user.changedMillis())),
                RightOptions.text(user.rights())));
      }
      output.say(
          lines.isEmpty()
              ? "no users yet: create one with `gamut user create NAME --read TABLE`"
              : String.join("\n", lines),
          Map.of("users", users.values().stream().map(UserView::map).toList()));
      return ExitCode.DONE;
    }
  }

  @Command(
      name = "drop",
      description = "Delete a user and invalidate its token immediately.",
      footer = {
        "",
        "Example:",
        "  gamut user drop ann",
        "",
        "Exit codes: 0 deleted; 1 user not found; 3 the outcome is unknown; 4 not applied."
      })
  static final class DropCommand extends DataCommand {
    @Parameters(paramLabel = "USER", description = "The user name.")
    private String name = "";

    @Override
    public ExitCode run(TcpClient client) throws InterruptedException {
      var _ = UserView.find(client, name, connection.timeoutNanos());
      client.change(new Call.Change(new CatalogChange.RemoveUser(name), connection.timeoutNanos()));
      output.sayDone("deleted " + name, Map.of("user", name));
      return ExitCode.DONE;
    }
  }

  /// Users for people and for programs.
  static final class UserView {
    private UserView() {}

    /// As the newest catalog has them, without their tokens.
    static Map<String, User> all(TcpClient client, long timeoutNanos) throws InterruptedException {
      return client.ask(new Call.GetUsers(timeoutNanos), Reply.CatalogIs.class).catalog().users();
    }

    static User find(TcpClient client, String name, long timeoutNanos) throws InterruptedException {
      Map<String, User> users = all(client, timeoutNanos);
      User found = users.get(name);
      if (found == null) {
        throw CommandException.refused(
            "user '" + name + "' does not exist" + NameSuggestions.hint(name, users.keySet()),
            "Run `gamut user list` to list the users, or `gamut user create` to create one.");
      }
      return found;
    }

    static Map<String, Object> map(User user) {
      Map<String, Object> rights = new LinkedHashMap<>();
      user.rights().forEach((table, right) -> rights.put(table, Text.label(right)));
      return JsonFields.of(
          "user",
          user.name(),
          "rights",
          rights,
          "changed",
          user.changedMillis() == 0
              ? JsonFields.NONE
              : Instant.ofEpochMilli(user.changedMillis()).toString());
    }
  }
}
