package dev.gamut.backup.repository;

import dev.gamut.backup.repository.Manifest.SavedFlag;
import dev.gamut.backup.repository.Manifest.TableBackup;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Derives the status of each table from a format 1 manifest, which has one list of messages for
/// everything that is missing. A message that names no table of the backup counts against all.
final class ManifestFormat1 {
  private static final String USERS = "the users: ";

  /// The messages of release 0.4.0.
  private static final List<Pattern> MESSAGES =
      List.of(
          Pattern.compile("(?s)table (?<table>[^\\s:,]+)(?:, or a part of it)?: (?<reason>.*)"),
          Pattern.compile("(?s)(?<reason>what only site .* has of table (?<table>[^\\s,]+), .*)"),
          Pattern.compile("(?s)(?<reason>\\d+ of \\d+ partitions of (?<table>\\S+) cannot be .*)"));

  private ManifestFormat1() {}

  /// @param table null for all
  private record Reason(@Nullable String table, String text) {}

  /// @param read the manifest with all messages in [Manifest#otherMissing]
  /// @param flags as stored, including Gamut's own
  static Manifest migrate(Manifest read, List<SavedFlag> flags) {
    List<String> other = new ArrayList<>();
    List<Reason> reasons = new ArrayList<>();
    for (String message : read.otherMissing()) {
      if (message.startsWith(USERS) || read.tables().isEmpty()) {
        other.add(message);
      } else {
        reasons.add(parse(message, read));
      }
    }
    List<String> instances = new ArrayList<>();
    String ancestors = "[]";
    for (SavedFlag flag : flags) {
      if (flag.name().equals(Manifest.RESTORE_FLAG)) {
        reasons.add(new Reason(null, "the cluster was being restored during the backup"));
      } else if (flag.name().equals(ClusterLineage.FLAG)) {
        ancestors = flag.value();
      } else if (flag.name().startsWith(ClusterLineage.INSTANCE_PREFIX)) {
        instances.add(flag.name().substring(ClusterLineage.INSTANCE_PREFIX.length()));
      }
    }
    return new Manifest(
        ClusterLineage.parse(
            read.cluster(), instances.size() == 1 ? instances.getFirst() : "", ancestors),
        read.release(),
        read.timeMillis(),
        read.isOfCluster(),
        read.numbers(),
        other,
        read.tables().stream().map(table -> table.withReasons(about(table, reasons))).toList(),
        read.flags(),
        read.users());
  }

  private static Reason parse(String message, Manifest manifest) {
    for (Pattern pattern : MESSAGES) {
      Matcher match = pattern.matcher(message);
      if (match.matches() && manifest.table(match.group("table")) != null) {
        return new Reason(match.group("table"), match.group("reason"));
      }
    }
    return new Reason(null, message);
  }

  private static List<String> about(TableBackup table, List<Reason> reasons) {
    return reasons.stream()
        .filter(reason -> reason.table() == null || reason.table().equals(table.name()))
        .map(Reason::text)
        .toList();
  }
}
