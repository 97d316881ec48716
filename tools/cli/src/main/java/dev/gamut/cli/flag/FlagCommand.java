package dev.gamut.cli.flag;

import dev.gamut.base.Json;
import dev.gamut.base.NameSuggestions;
import dev.gamut.cli.CommandException;
import dev.gamut.cli.ExitCode;
import dev.gamut.cli.TcpClient;
import dev.gamut.cli.data.DataCommand;
import dev.gamut.client.core.Call;
import dev.gamut.model.Catalog;
import dev.gamut.model.Flag;
import dev.gamut.wire.CatalogChange;
import java.time.Instant;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/// `gamut flag`.
@Command(
    name = "flag",
    description = "Manage feature flags.",
    synopsisSubcommandLabel = "COMMAND",
    subcommands = {
      FlagCommand.SetCommand.class,
      FlagCommand.ListCommand.class,
      FlagCommand.ShowCommand.class,
      FlagCommand.DropCommand.class
    })
public final class FlagCommand implements Runnable {
  @Spec private CommandSpec spec = CommandSpec.create();

  @Override
  public void run() {
    throw new ParameterException(spec.commandLine(), "missing subcommand");
  }

  @Command(
      name = "set",
      description = {
        "Create or alter a feature flag.",
        "",
        "Applications see the change within a second. --percent enables the flag for a percentage"
            + " of keys, such as user IDs. A key gets the same result in every application, and"
            + " raising the percentage keeps the flag on for the keys that already had it.",
        "",
        "A flag can have a value, which applications receive when the flag is on. Settings that"
            + " you omit are unchanged."
      },
      footer = {
        "",
        "Examples:",
        "  gamut flag set feed-images off",
        "  gamut flag set new-checkout --percent 10",
        "  gamut flag set search on --value '{\"results\": 50}'",
        "",
        "Exit codes: 0 success; 2 invalid usage, or too many flags; 3 the outcome is unknown; 4"
            + " not applied."
      })
  static final class SetCommand extends DataCommand {
    @Parameters(
        index = "0",
        paramLabel = "FLAG",
        description = "A lowercase letter, then a-z, 0-9, -, _ or dots.")
    private String name = "";

    @Parameters(
        index = "1",
        arity = "0..1",
        paramLabel = "on|off",
        description = "Turn the flag on or off for all keys.")
    private @Nullable String state;

    @Option(
        names = "--percent",
        paramLabel = "P",
        description = "Percentage of keys for which the flag is on, with up to two decimals.")
    private @Nullable Double percent;

    @Option(
        names = "--value",
        paramLabel = "JSON",
        description =
            "The JSON value that applications receive when the flag is on. Strings need quotes."
                + " An empty argument removes the value.")
    private @Nullable String value;

    @Override
    public ExitCode run(TcpClient client) throws InterruptedException {
      if (state == null && percent == null && value == null) {
        throw CommandException.usage(
            "no change was specified for flag '" + name + "'",
            "Specify on, off, --percent P or --value JSON.");
      }
      if (state != null && percent != null) {
        throw CommandException.usage(
            "the flag cannot be both " + state + " and on for " + percent + " percent",
            "Specify only one of them.");
      }
      Flag before = FlagView.all(client, connection.timeoutNanos()).get(name);
      Flag flag = wanted(before);
      client.change(new Call.Change(new CatalogChange.SetFlag(flag), connection.timeoutNanos()));
      output.sayDone(name + " is " + FlagView.state(flag), FlagView.map(flag));
      return ExitCode.DONE;
    }

    private Flag wanted(@Nullable Flag before) {
      try {
        Flag flag = before == null ? Flag.on(name) : before.changedAt(0);
        if (percent != null) {
          flag = Flag.on(name, percent).withValue(flag.value());
        } else if (state != null) {
          flag = (isOn(state) ? Flag.on(name) : Flag.off(name)).withValue(flag.value());
        }
        return value == null ? flag : flag.withValue(value);
      } catch (IllegalArgumentException e) {
        throw CommandException.usage(e.getMessage() + "", "See `gamut flag set --help`.");
      }
    }

    private static boolean isOn(String state) {
      return switch (state.toLowerCase(Locale.ROOT)) {
        case "on" -> true;
        case "off" -> false;
        default ->
            throw CommandException.usage(
                "'" + state + "' is neither on nor off",
                "For a partial rollout, use an option such as --percent 10.");
      };
    }
  }

  @Command(
      name = "list",
      description = "List the feature flags and when each was last changed.",
      footer = {
        "",
        "Examples:",
        "  gamut flag list",
        "  gamut flag list --output json",
        "",
        "Exit codes: 0 success; 4 timed out."
      })
  static final class ListCommand extends DataCommand {
    private static final DateTimeFormatter TIME =
        DateTimeFormatter.ofPattern("yyyy-MM-dd HH:mm", Locale.ROOT)
            .withZone(ZoneId.systemDefault());

    @Override
    public ExitCode run(TcpClient client) throws InterruptedException {
      Collection<Flag> flags = FlagView.all(client, connection.timeoutNanos()).values();
      int width = flags.stream().mapToInt(flag -> flag.name().length()).max().orElse(0);
      List<String> lines = new ArrayList<>();
      for (Flag flag : flags) {
        lines.add(
            String.format(
                Locale.ROOT,
                "%-*s  %-12s  since %s%s".replace("*", "" + Math.max(1, width)),
                flag.name(),
                FlagView.state(flag),
                TIME.format(Instant.ofEpochMilli(flag.changedMillis())),
                flag.value().isEmpty() ? "" : "  " + Json.oneLine(flag.value())));
      }
      output.say(
          lines.isEmpty()
              ? "no flags yet: create one with `gamut flag set NAME on`"
              : String.join("\n", lines),
          Map.of("flags", flags.stream().map(FlagView::map).toList()));
      return ExitCode.DONE;
    }
  }

  @Command(
      name = "show",
      description = "Show a flag, or evaluate it for one key.",
      footer = {
        "",
        "Examples:",
        "  gamut flag show new-checkout",
        "  gamut flag show new-checkout --key alice",
        "",
        "Exit codes: 0 success; 1 the flag was not found; 4 timed out."
      })
  static final class ShowCommand extends DataCommand {
    @Parameters(paramLabel = "FLAG", description = "The flag name.")
    private String name = "";

    @Option(
        names = "--key",
        paramLabel = "KEY",
        description = "Evaluate the flag for this key, such as a user ID.")
    private @Nullable String key;

    @Override
    public ExitCode run(TcpClient client) throws InterruptedException {
      Flag flag = FlagView.find(FlagView.all(client, connection.timeoutNanos()), name);
      Map<String, Object> fields = FlagView.map(flag);
      String state = FlagView.state(flag);
      boolean isOn = flag.share() > 0;
      if (key != null) {
        isOn = flag.isOn(key);
        state = isOn ? "on" : "off";
        fields.put("key", key);
        fields.put("on", isOn);
      }
      String value = flag.value().isEmpty() || !isOn ? "" : "  " + Json.oneLine(flag.value());
      output.say(state + value, fields);
      return ExitCode.DONE;
    }
  }

  @Command(
      name = "drop",
      description = "Remove a flag. Applications that still read it see it as off.",
      footer = {
        "",
        "Example:",
        "  gamut flag drop feed-images",
        "",
        "Exit codes: 0 removed; 1 the flag was not found; 3 the outcome is unknown; 4 not"
            + " applied."
      })
  static final class DropCommand extends DataCommand {
    @Parameters(paramLabel = "FLAG", description = "The flag name.")
    private String name = "";

    @Override
    public ExitCode run(TcpClient client) throws InterruptedException {
      FlagView.find(FlagView.all(client, connection.timeoutNanos()), name);
      client.change(new Call.Change(new CatalogChange.RemoveFlag(name), connection.timeoutNanos()));
      output.sayDone("removed " + name, Map.of("flag", name));
      return ExitCode.DONE;
    }
  }

  /// Flags for people and for programs.
  static final class FlagView {
    private FlagView() {}

    /// All flags, as the newest catalog has them.
    static Map<String, Flag> all(TcpClient client, long timeoutNanos) throws InterruptedException {
      Catalog catalog = client.catalog(timeoutNanos);
      return catalog.flags();
    }

    static Flag find(Map<String, Flag> flags, String name) {
      Flag found = flags.get(name);
      if (found == null) {
        throw CommandException.refused(
            "flag '" + name + "' does not exist" + NameSuggestions.hint(name, flags.keySet()),
            "List flags with `gamut flag list`, or create one with `gamut flag set`.");
      }
      return found;
    }

    static String state(Flag flag) {
      return flag.isOn() ? "on" : flag.share() == 0 ? "off" : "on for " + flag.percent() + " %";
    }

    static Map<String, Object> map(Flag flag) {
      Map<String, Object> fields = new LinkedHashMap<>();
      fields.put("flag", flag.name());
      fields.put("name", flag.name());
      fields.put("percent", flag.share() / 100.0);
      if (!flag.value().isEmpty()) {
        fields.put("value", new Json.Raw(Json.oneLine(flag.value())));
      }
      if (flag.changedMillis() != 0) {
        fields.put("changed", Instant.ofEpochMilli(flag.changedMillis()).toString());
      }
      return fields;
    }
  }
}
