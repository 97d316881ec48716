package dev.gamut.cli;

import static picocli.CommandLine.Model.UsageMessageSpec.SECTION_KEY_COMMAND_LIST;

import dev.gamut.base.Text;
import dev.gamut.cli.backup.BackupCommand;
import dev.gamut.cli.backup.RestoreCommand;
import dev.gamut.cli.certificate.CertCommand;
import dev.gamut.cli.data.ConflictsCommand;
import dev.gamut.cli.data.DataCommand;
import dev.gamut.cli.data.ExportCommand;
import dev.gamut.cli.data.GetCommand;
import dev.gamut.cli.data.LossesCommand;
import dev.gamut.cli.data.QueryCommand;
import dev.gamut.cli.data.ScanCommand;
import dev.gamut.cli.data.ScanCommand.CountCommand;
import dev.gamut.cli.data.SetCommand;
import dev.gamut.cli.data.TransactionCommand;
import dev.gamut.cli.data.WatchCommand;
import dev.gamut.cli.data.WriteCommand.Delete;
import dev.gamut.cli.data.WriteCommand.Put;
import dev.gamut.cli.data.WriteCommand.Update;
import dev.gamut.cli.flag.FlagCommand;
import dev.gamut.cli.importing.ImportCommand;
import dev.gamut.cli.index.IndexCommand;
import dev.gamut.cli.local.DownCommand;
import dev.gamut.cli.local.HotCommand;
import dev.gamut.cli.local.LogsCommand;
import dev.gamut.cli.local.NodesCommand;
import dev.gamut.cli.local.NodesCommand.Start;
import dev.gamut.cli.local.ServeCommand;
import dev.gamut.cli.local.SitesCommand;
import dev.gamut.cli.local.StatusCommand;
import dev.gamut.cli.local.UpCommand;
import dev.gamut.cli.lock.LockedCommand.Elect;
import dev.gamut.cli.lock.LockedCommand.Lock;
import dev.gamut.cli.lock.LocksCommand;
import dev.gamut.cli.node.NodeCommand;
import dev.gamut.cli.sql.SqlCommand;
import dev.gamut.cli.table.RepairCommand;
import dev.gamut.cli.table.TableCommand;
import dev.gamut.cli.table.TableCommand.FailoverCommand;
import dev.gamut.cli.user.UserCommand;
import dev.gamut.real.network.NameCache;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.ServiceLoader;
import java.util.Set;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Help;
import picocli.CommandLine.Help.Column;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/// The `gamut` command.
@Command(
    name = "gamut",
    description = {
      "A distributed key-value and document database with per-table replication. Run strongly"
          + " consistent and highly available tables in one cluster."
    },
    synopsisSubcommandLabel = "COMMAND",
    commandListHeading = "",
    footer = {
      "",
      "Exit codes: 0 success; 1 rejected, not found, or a check failed; 2 invalid usage or"
          + " unreadable input; 3 the outcome is unknown, a check was inconclusive, or the"
          + " command succeeded but could not print its result; 4 a required resource is"
          + " unavailable, or the output could not be written.",
      "For help on a command, run gamut help COMMAND or gamut COMMAND --help."
    })
public final class Main implements Runnable {
  /// The commands of this module and placeholders for the others, in the order of the help page.
  private static final Map<String, Class<?>> COMMANDS = new LinkedHashMap<>();

  /// Where a group of commands begins on that page, by the name of its first.
  static final Map<String, String> GROUPS =
      Map.of(
          "demo",
          "Local cluster",
          "get",
          "Data",
          "table",
          "Tables",
          "serve",
          "Operations",
          "lock",
          "Locks and flags",
          "simulate",
          "Testing",
          "levels",
          "Benchmarks");

  static {
    COMMANDS.put("demo", Absent.class);
    COMMANDS.put("up", UpCommand.class);
    COMMANDS.put("down", DownCommand.class);
    COMMANDS.put("status", StatusCommand.class);
    COMMANDS.put("hot", HotCommand.class);
    COMMANDS.put("start", Start.class);
    COMMANDS.put("stop", NodesCommand.Stop.class);
    COMMANDS.put("restart", NodesCommand.Restart.class);
    COMMANDS.put("kill", NodesCommand.Kill.class);
    COMMANDS.put("pause", NodesCommand.Pause.class);
    COMMANDS.put("resume", NodesCommand.Resume.class);
    COMMANDS.put("cut", SitesCommand.Cut.class);
    COMMANDS.put("heal", SitesCommand.Heal.class);
    COMMANDS.put("logs", LogsCommand.class);
    COMMANDS.put("get", GetCommand.class);
    COMMANDS.put("put", Put.class);
    COMMANDS.put("update", Update.class);
    COMMANDS.put("delete", Delete.class);
    COMMANDS.put("set", SetCommand.class);
    COMMANDS.put("transaction", TransactionCommand.class);
    COMMANDS.put("scan", ScanCommand.class);
    COMMANDS.put("count", CountCommand.class);
    COMMANDS.put("query", QueryCommand.class);
    COMMANDS.put("sql", SqlCommand.class);
    COMMANDS.put("watch", WatchCommand.class);
    COMMANDS.put("import", ImportCommand.class);
    COMMANDS.put("export", ExportCommand.class);
    COMMANDS.put("backup", BackupCommand.class);
    COMMANDS.put("restore", RestoreCommand.class);
    COMMANDS.put("table", TableCommand.class);
    COMMANDS.put("index", IndexCommand.class);
    COMMANDS.put("serve", ServeCommand.class);
    COMMANDS.put("node", NodeCommand.class);
    COMMANDS.put("failover", FailoverCommand.class);
    COMMANDS.put("losses", LossesCommand.class);
    COMMANDS.put("conflicts", ConflictsCommand.class);
    COMMANDS.put("repair", RepairCommand.class);
    COMMANDS.put("cert", CertCommand.class);
    COMMANDS.put("user", UserCommand.class);
    COMMANDS.put("completion", CompletionCommand.class);
    COMMANDS.put("lock", Lock.class);
    COMMANDS.put("elect", Elect.class);
    COMMANDS.put("locks", LocksCommand.class);
    COMMANDS.put("flag", FlagCommand.class);
    COMMANDS.put("simulate", Absent.class);
    COMMANDS.put("fault-test", Absent.class);
    COMMANDS.put("scale-test", Absent.class);
    COMMANDS.put("check", Absent.class);
    COMMANDS.put("test", TestCommand.class);
    COMMANDS.put("levels", Absent.class);
    COMMANDS.put("latency", Absent.class);
    COMMANDS.put("capacity", Absent.class);
    COMMANDS.put("bench", Absent.class);
    COMMANDS.put("ycsb", Absent.class);
  }

  /// Commands of modules that see this one, and so cannot be seen from here: those that prove,
  /// measure and teach.
  public interface MoreCommands {
    /// By name.
    Map<String, Class<?>> commands();
  }

  /// Keeps the place of such a command on the page of help.
  private static final class Absent {}

  private static final int COMMAND_COLUMNS = 14;

  @Spec private CommandSpec spec = CommandSpec.create();

  @Override
  public void run() {
    throw new ParameterException(spec.commandLine(), "missing command");
  }

  /// The same command line with the command's name first.
  static String[] order(String... arguments) {
    return ArgumentOrder.of(commandsFor(arguments), arguments);
  }

  /// Returns the command that the first argument names, or all commands if it names none. Other
  /// modules are searched only if necessary, because that opens every jar on the class path.
  private static Map<String, Class<?>> commandsFor(String... arguments) {
    String name = arguments.length == 0 ? "" : arguments[0];
    Map<String, Class<?>> all = new LinkedHashMap<>(COMMANDS);
    if (all.getOrDefault(name, Absent.class) == Absent.class) {
      ServiceLoader.load(MoreCommands.class).forEach(more -> all.putAll(more.commands()));
      all.values().removeIf(Absent.class::equals);
    }
    Class<?> named = all.get(name);
    return named == null ? all : Map.of(name, named);
  }

  /// The commands, ready to execute these arguments; what they print goes to the two writers. Only
  /// what the first argument names is there, or all if it names none: to learn the options of every
  /// command takes longer than most of them.
  public static CommandLine commandLine(PrintWriter out, PrintWriter err, String... arguments) {
    CommandLine commandLine = new CommandLine(new Main());
    commandsFor(arguments).forEach(commandLine::addSubcommand);
    commandLine.getCommandSpec().version("gamut " + version());
    commandLine
        .getCommandSpec()
        .addOption(
            OptionSpec.builder("--version")
                .versionHelp(true)
                .description("Show the version.")
                .build());
    explain(commandLine);
    commandLine.getHelpSectionMap().put(SECTION_KEY_COMMAND_LIST, Main::grouped);
    commandLine.setOut(out).setErr(err);
    commandLine.setColorScheme(Help.defaultColorScheme(Help.Ansi.OFF));
    commandLine.setUsageHelpAutoWidth(true);
    commandLine.setAbbreviatedOptionsAllowed(false);
    // A value @FILE is what is in the file, and not more of the command line.
    commandLine.setExpandAtFiles(false);
    commandLine.registerConverter(Path.class, LocalPaths::parse);
    Errors.install(commandLine);
    return commandLine;
  }

  /// Gives a command and all below it their `--help`.
  private static void explain(CommandLine commandLine) {
    commandLine
        .getCommandSpec()
        .addOption(
            OptionSpec.builder("-h", "--help")
                .usageHelp(true)
                .description("Show this help.")
                .build());
    // All options stand below, each on a line of its own.
    commandLine
        .getCommandSpec()
        .usageMessage()
        .abbreviateSynopsis(true)
        .parameterListHeading("%n")
        .optionListHeading("%n");
    commandLine.getSubcommands().values().forEach(Main::explain);
  }

  /// The commands below the names of their groups.
  private static String grouped(Help help) {
    Column names = new Column(COMMAND_COLUMNS, 2, Column.Overflow.SPAN);
    int rest = help.commandSpec().usageMessage().width() - COMMAND_COLUMNS;
    StringBuilder page = new StringBuilder();
    help.subcommands()
        .forEach(
            (name, command) -> {
              if (GROUPS.containsKey(name)) {
                page.append(Text.format("%n%s:%n", GROUPS.get(name)));
              }
              Help.TextTable row =
                  Help.TextTable.forColumns(
                      help.colorScheme(), names, new Column(rest, 2, Column.Overflow.WRAP));
              String[] description = command.commandSpec().usageMessage().description();
              row.addRowValues(
                  help.colorScheme().commandText(name), help.colorScheme().text(description[0]));
              page.append(row);
            });
    return page.toString();
  }

  private static String version() {
    String version = Main.class.getPackage().getImplementationVersion();
    return version == null ? "(from sources)" : version;
  }

  public static void main(String[] decoded) throws IOException {
    NameCache.shorten();
    PrintWriter out = OutputWriter.ofStandardOutput();
    PrintWriter err = new PrintWriter(System.err, true, StandardCharsets.UTF_8);
    System.exit(execute(out, err, decoded));
  }

  /// Runs a command line and returns its exit code.
  ///
  /// @param decoded the arguments as the JVM decoded them
  static int execute(PrintWriter out, PrintWriter err, String... decoded) throws IOException {
    if (decoded.length > 0 && isClient(COMMANDS.getOrDefault(decoded[0], Absent.class))) {
      ClientPreloader.start();
    }
    try {
      String[] arguments = order(Arguments.utf8(decoded));
      CommandLine commandLine = commandLine(out, err, arguments);
      commandLine.setColorScheme(Help.defaultColorScheme(Terminal.colours(Terminal.Stream.OUTPUT)));
      int exit = commandLine.execute(arguments);
      if (exit == ExitCode.DONE.code()) {
        out.flush();
      }
      return exit;
    } catch (CommandException unreadable) {
      return Errors.report(err, unreadable, List.of(decoded));
    } catch (OutputException lost) {
      return lost.isReaderGone()
          ? OutputException.READER_LEFT
          : Errors.report(err, lost.toCommandException(), List.of(decoded));
    }
  }

  /// Returns whether a command begins its work by opening a [TcpClient].
  private static boolean isClient(Class<?> command) {
    return DataCommand.class.isAssignableFrom(command) || command == TableCommand.class;
  }

  /// The order of a command line that the parser knows: the command's name first. People also write
  /// `gamut --data DIR put …`, `gamut --output json table list` and `gamut help put`.
  static final class ArgumentOrder {
    private static final Set<String> WITH_VALUE =
        Set.of("--credentials", "--data", "--output", "-o", "--server", "--site", "--timeout");
    private static final Set<String> FLAGS = Set.of("--help", "-h");

    private final List<String> names = new ArrayList<>();
    private final List<String> options = new ArrayList<>();

    private ArgumentOrder() {}

    /// @param commands by name, each with its annotation
    static String[] of(Map<String, Class<?>> commands, String... arguments) {
      if (arguments.length > 0 && arguments[0].equals("help")) {
        List<String> explained = new ArrayList<>(List.of(arguments).subList(1, arguments.length));
        if (explained.isEmpty() || commands.containsKey(explained.getFirst())) {
          explained.add("--help");
        }
        return explained.toArray(String[]::new);
      }
      return new ArgumentOrder().sort(commands, arguments);
    }

    private String[] sort(Map<String, Class<?>> commands, String... arguments) {
      Map<String, Class<?>> below = commands;
      int next = 0;
      while (true) {
        int name = skipOptions(next, arguments);
        Class<?> command = name < arguments.length ? below.get(arguments[name]) : null;
        if (command == null) {
          break;
        }
        options.addAll(List.of(arguments).subList(next, name));
        names.add(arguments[name]);
        below = commandsBelow(command);
        next = name + 1;
      }
      List<String> sorted = new ArrayList<>(names);
      sorted.addAll(options);
      sorted.addAll(List.of(arguments).subList(next, arguments.length));
      return sorted.toArray(String[]::new);
    }

    /// The first argument from here on that is neither an option which most commands have nor its
    /// value.
    private static int skipOptions(int from, String... arguments) {
      int next = from;
      while (next < arguments.length) {
        String argument = arguments[next];
        if (WITH_VALUE.contains(argument)) {
          next += 2;
        } else if (FLAGS.contains(argument)
            || WITH_VALUE.contains(argument.replaceFirst("=.*", ""))) {
          next++;
        } else {
          break;
        }
      }
      return next;
    }

    private static Map<String, Class<?>> commandsBelow(Class<?> command) {
      Map<String, Class<?>> below = new LinkedHashMap<>();
      Command annotation = command.getAnnotation(Command.class);
      if (annotation != null) {
        for (Class<?> each : annotation.subcommands()) {
          Command named = each.getAnnotation(Command.class);
          if (named != null) {
            below.put(named.name(), each);
          }
        }
      }
      return below;
    }
  }
}
