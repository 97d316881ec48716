package dev.gamut.cli;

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
import dev.gamut.cli.local.LocalCommand;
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
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.ServiceLoader;
import picocli.CommandLine.Command;

/// The commands and their groups. Works with classes instead of parsers, because building the
/// parser of every command takes longer than most commands run.
final class Commands {
  /// A page of the reference.
  ///
  /// @param prefix the command that has these as subcommands, and that can be omitted; or empty
  record Group(String title, String prefix, List<String> names) {
    Group(String title, String prefix, String names) {
      this(title, prefix, List.of(names.split(" ")));
    }
  }

  static final List<Group> GROUPS =
      List.of(
          new Group(
              "Local cluster",
              "local",
              "local up down start stop restart kill pause resume cut heal logs"),
          new Group(
              "Data",
              "",
              "get put update delete set transaction scan count query sql watch import export"),
          new Group("Tables", "", "table index"),
          new Group(
              "Operations",
              "",
              "status hot serve node backup restore failover losses conflicts repair cert user"
                  + " completion version"),
          new Group("Locks and flags", "", "lock elect locks flag"),
          new Group(
              "Testing and benchmarks",
              "lab",
              "lab demo verify simulate fault-test scale-test check test levels latency capacity"
                  + " bench ycsb"));

  private static final Map<String, Class<?>> BUILT_IN =
      Map.ofEntries(
          Map.entry("up", UpCommand.class),
          Map.entry("down", DownCommand.class),
          Map.entry("status", StatusCommand.class),
          Map.entry("hot", HotCommand.class),
          Map.entry("start", Start.class),
          Map.entry("stop", NodesCommand.Stop.class),
          Map.entry("restart", NodesCommand.Restart.class),
          Map.entry("kill", NodesCommand.Kill.class),
          Map.entry("pause", NodesCommand.Pause.class),
          Map.entry("resume", NodesCommand.Resume.class),
          Map.entry("cut", SitesCommand.Cut.class),
          Map.entry("heal", SitesCommand.Heal.class),
          Map.entry("logs", LogsCommand.class),
          Map.entry("get", GetCommand.class),
          Map.entry("put", Put.class),
          Map.entry("update", Update.class),
          Map.entry("delete", Delete.class),
          Map.entry("set", SetCommand.class),
          Map.entry("transaction", TransactionCommand.class),
          Map.entry("scan", ScanCommand.class),
          Map.entry("count", CountCommand.class),
          Map.entry("query", QueryCommand.class),
          Map.entry("sql", SqlCommand.class),
          Map.entry("watch", WatchCommand.class),
          Map.entry("import", ImportCommand.class),
          Map.entry("export", ExportCommand.class),
          Map.entry("backup", BackupCommand.class),
          Map.entry("restore", RestoreCommand.class),
          Map.entry("table", TableCommand.class),
          Map.entry("index", IndexCommand.class),
          Map.entry("serve", ServeCommand.class),
          Map.entry("node", NodeCommand.class),
          Map.entry("failover", FailoverCommand.class),
          Map.entry("losses", LossesCommand.class),
          Map.entry("conflicts", ConflictsCommand.class),
          Map.entry("repair", RepairCommand.class),
          Map.entry("cert", CertCommand.class),
          Map.entry("user", UserCommand.class),
          Map.entry("completion", CompletionCommand.class),
          Map.entry("lock", Lock.class),
          Map.entry("elect", Elect.class),
          Map.entry("locks", LocksCommand.class),
          Map.entry("flag", FlagCommand.class),
          Map.entry("test", TestCommand.class),
          Map.entry("local", LocalCommand.class),
          Map.entry("version", VersionCommand.class));

  private Commands() {}

  /// Returns all top-level commands by name, in the order of their groups.
  static Map<String, Class<?>> all() {
    return select(GROUPS.stream().flatMap(group -> group.names().stream()).toList());
  }

  /// Returns the top-level command with this name, or all of them if there is none.
  static Map<String, Class<?>> namedOrAll(String name) {
    Map<String, Class<?>> named = select(List.of(name));
    return named.isEmpty() ? all() : named;
  }

  /// Returns the top-level commands that can also be written after `prefix`.
  static Map<String, Class<?>> withPrefix(String prefix) {
    List<String> names = new ArrayList<>();
    for (Group group : GROUPS) {
      if (group.prefix().equals(prefix)) {
        names.addAll(group.names());
      }
    }
    names.remove(prefix);
    return select(names);
  }

  /// Returns the command that a top-level command is documented under, or an empty string.
  static String prefixOf(String name) {
    return GROUPS.stream()
        .filter(group -> group.names().contains(name) && !group.prefix().equals(name))
        .map(Group::prefix)
        .findFirst()
        .orElse("");
  }

  /// Returns whether help and completion list a top-level command. The others are aliases.
  static boolean isListed(String name) {
    return prefixOf(name).isEmpty() && !name.equals("locks");
  }

  static Map<String, Class<?>> subcommandsOf(Class<?> command) {
    Command annotation = command.getAnnotation(Command.class);
    Map<String, Class<?>> subcommands = withPrefix(annotation.name());
    for (Class<?> each : annotation.subcommands()) {
      subcommands.put(each.getAnnotation(Command.class).name(), each);
    }
    return subcommands;
  }

  /// Returns whether a command begins its work by opening a [TcpClient].
  static boolean isClient(String name) {
    Class<?> command = BUILT_IN.getOrDefault(name, Object.class);
    return DataCommand.class.isAssignableFrom(command)
        || command == TableCommand.class
        || command == BackupCommand.class;
  }

  /// Searches other modules only if necessary, because that opens every jar on the class path.
  private static Map<String, Class<?>> select(List<String> names) {
    Map<String, Class<?>> known = new HashMap<>(BUILT_IN);
    if (!known.keySet().containsAll(names)) {
      ServiceLoader.load(Main.MoreCommands.class).forEach(more -> known.putAll(more.commands()));
    }
    Map<String, Class<?>> selected = new LinkedHashMap<>();
    for (String name : names) {
      Class<?> command = known.get(name);
      if (command != null) {
        selected.put(name, command);
      }
    }
    return selected;
  }
}
