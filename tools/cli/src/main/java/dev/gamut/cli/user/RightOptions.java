package dev.gamut.cli.user;

import dev.gamut.base.NameSuggestions;
import dev.gamut.cli.CommandException;
import dev.gamut.model.Catalog;
import dev.gamut.model.Right;
import dev.gamut.model.Table;
import dev.gamut.model.User;
import dev.gamut.model.lock.LocksTable;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/// What a user may do with which tables.
final class RightOptions {
  @Option(
      names = "--read",
      paramLabel = "TABLE",
      split = ",",
      description =
          "Tables that the user can read. Here and in --write and --admin, '*' (quoted)"
              + " means all tables.")
  private List<String> read = new ArrayList<>();

  @Option(
      names = "--write",
      paramLabel = "TABLE",
      split = ",",
      description = "Tables that the user can read and write.")
  private List<String> write = new ArrayList<>();

  @Option(
      names = "--admin",
      paramLabel = "TABLE",
      split = ",",
      description =
          "Tables that the user can also create, alter, index and drop. '*' additionally"
              + " covers users, flags and all other administration.")
  private List<String> administer = new ArrayList<>();

  @Option(
      names = "--backup-role",
      description =
          "The backup role: read all tables, and the users with their token hashes, but change"
              + " nothing.")
  private boolean isBackupRole;

  boolean areGiven() {
    return isBackupRole || !(read.isEmpty() && write.isEmpty() && administer.isEmpty());
  }

  /// By table, the greatest that was given.
  SortedMap<String, Right> rights() {
    SortedMap<String, Right> rights = new TreeMap<>();
    add(rights, "--read", read, Right.READ);
    add(rights, "--write", write, Right.WRITE);
    add(rights, "--admin", administer, Right.ADMINISTER);
    if (isBackupRole) {
      rights.put(User.BACKUP_ROLE, Right.READ);
    }
    return rights;
  }

  private static void add(
      SortedMap<String, Right> rights, String option, List<String> tables, Right right) {
    for (String typed : tables) {
      String table = typed.strip();
      if (table.isEmpty()) {
        throw CommandException.usage(
            option + " contains an empty table name",
            "Specify a comma-separated list of tables, or '*' for all tables.");
      }
      rights.put(table, right);
    }
  }

  /// What is remarkable about them: names of no table, which may be made later. Null for nothing.
  static @Nullable String notice(SortedMap<String, Right> rights, Catalog catalog) {
    List<String> tables =
        new ArrayList<>(List.of(User.ALL_TABLES, LocksTable.NAME, User.BACKUP_ROLE));
    catalog.userTables().stream().map(Table::name).forEach(tables::add);
    List<String> lines = new ArrayList<>();
    for (String table : rights.keySet()) {
      if (!tables.contains(table)) {
        lines.add(
            "(table " + table + " does not exist yet" + NameSuggestions.hint(table, tables) + ")");
      }
    }
    return lines.isEmpty() ? null : String.join("\n", lines);
  }

  /// As people say it: `reads stock; writes carts, orders`.
  static String text(Map<String, Right> rights) {
    List<String> parts = new ArrayList<>();
    for (Right right : Right.values()) {
      List<String> tables =
          rights.entrySet().stream()
              .filter(each -> each.getValue() == right && !each.getKey().equals(User.BACKUP_ROLE))
              .map(each -> each.getKey().equals(User.ALL_TABLES) ? "all tables" : each.getKey())
              .toList();
      if (!tables.isEmpty()) {
        parts.add(verb(right) + " " + String.join(", ", tables));
      }
    }
    if (rights.containsKey(User.BACKUP_ROLE)) {
      parts.add("has the backup role");
    }
    return parts.isEmpty() ? "has no privileges" : String.join("; ", parts);
  }

  private static String verb(Right right) {
    return switch (right) {
      case READ -> "reads";
      case WRITE -> "writes";
      case ADMINISTER -> "administers";
    };
  }
}
