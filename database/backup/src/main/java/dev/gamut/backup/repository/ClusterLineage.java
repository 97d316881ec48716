package dev.gamut.backup.repository;

import dev.gamut.backup.BackupException;
import dev.gamut.backup.storage.BackupStorage;
import dev.gamut.backup.storage.RepositoryLayout;
import dev.gamut.base.Json;
import dev.gamut.base.JsonFields;
import dev.gamut.model.Catalog;
import dev.gamut.model.Flag;
import dev.gamut.model.LastBackup;
import dev.gamut.model.internal.LegacyClusterIdFlag;
import java.nio.charset.StandardCharsets;
import java.time.DateTimeException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/// A cluster and the clusters from which it was restored with `gamut restore --cluster`.
///
/// The lineage tells the successor of a lost cluster, whose backups continue the old ones, from an
/// unrelated or still empty cluster, whose backups must never replace them. A restored cluster
/// stores its ancestors in the flag [#FLAG].
///
/// The UUID of a cluster comes from its configuration, so a cluster that is rebuilt on empty disks
/// can have that of the lost one. Its *instance*, a random id in its catalog, tells them apart.
///
/// @param cluster the UUID of the cluster
/// @param instance empty before cluster version 1, unless a backup has set an [LegacyClusterIdFlag]
/// @param ancestors the oldest first; empty for a cluster that was never restored
public record ClusterLineage(String cluster, String instance, List<Ancestor> ancestors) {
  static final String FLAG = "gamut.lineage";

  static final String INSTANCE_PREFIX = LastBackup.INSTANCE_PREFIX;

  /// The number that fits into the value of a flag.
  private static final int ANCESTORS_MAX = 6;

  /// @param backup the id of the backup that was restored
  /// @param timeMillis the time of that backup, in milliseconds since 1970; 0 if data was left out
  ///   in that or a later restore
  record Ancestor(String cluster, String instance, String backup, long timeMillis) {
    /// Returns whether a backup is the restored one or precedes it. Ids keep their order when a
    /// clock is set back, but only within one repository, so the times have to agree as well.
    boolean includes(String id, Manifest manifest) {
      return wrote(manifest.lineage())
          && (id.equals(backup) || isBefore(id))
          && manifest.timeMillis() <= timeMillis;
    }

    /// Concurrent backups can have the same time in their ids, and then have no known order.
    private boolean isBefore(String id) {
      return !backup.isEmpty() && RepositoryLayout.millis(id) < RepositoryLayout.millis(backup);
    }

    /// A backup without an instance may have been made before the cluster was given one.
    private boolean wrote(ClusterLineage writer) {
      return cluster.equals(writer.cluster())
          && (writer.instance().isEmpty() || instance.equals(writer.instance()));
    }
  }

  public ClusterLineage {
    ancestors = List.copyOf(ancestors);
  }

  /// Returns the lineage of a running cluster.
  public static ClusterLineage of(Catalog catalog) {
    String instance = LegacyClusterIdFlag.instanceOf(catalog);
    Flag flag = catalog.flags().get(FLAG);
    return parse(catalog.cluster().toString(), instance, flag == null ? "[]" : flag.value());
  }

  /// Returns a flag that gives a cluster an instance, unless it has one.
  public static Flag newInstanceFlag(long random) {
    return Flag.on(INSTANCE_PREFIX + HexFormat.of().toHexDigits(random));
  }

  /// @param ancestors the value of the flag
  static ClusterLineage parse(String cluster, String instance, String ancestors) {
    try {
      return decode(cluster, instance, JsonMapper.shared().readTree(ancestors));
    } catch (JacksonException | DateTimeException | ArithmeticException _) {
      throw BackupException.refused(
          "the flag " + FLAG + " is not a list of ancestor clusters: " + ancestors,
          "Only `gamut restore --cluster` sets this flag. Remove it to start a new lineage.");
    }
  }

  /// Returns the flag that makes a cluster the successor of the one that wrote a backup.
  public static Flag flagAfterRestoring(String id, Manifest backup) {
    List<Ancestor> ancestors = new ArrayList<>(backup.lineage().ancestors());
    ancestors.add(
        new Ancestor(backup.cluster(), backup.lineage().instance(), id, backup.timeMillis()));
    if (!backup.isComplete()) {
      // Earlier backups have data that this cluster lacks, so its backups must not replace them.
      ancestors.replaceAll(each -> new Ancestor(each.cluster(), each.instance(), each.backup(), 0));
    }
    if (ancestors.size() > ANCESTORS_MAX) {
      // The first one identifies the lineage. Forgetting another only makes prune keep more.
      ancestors.remove(1);
    }
    return new Flag(FLAG, Flag.ALL, Json.write(encode(ancestors)), 0);
  }

  /// Returns the UUID of the first cluster, which identifies the lineage.
  public String id() {
    return origin().cluster();
  }

  private ClusterLineage origin() {
    return ancestors.isEmpty()
        ? this
        : new ClusterLineage(
            ancestors.getFirst().cluster(), ancestors.getFirst().instance(), List.of());
  }

  /// Returns the name of this cluster's continuous archive.
  public String archive() {
    return BackupStorage.sha256((cluster + " " + instance).getBytes(StandardCharsets.UTF_8))
        .substring(0, 16);
  }

  /// Returns the time up to which the history of another cluster is that of this one, or
  /// [Long#MAX_VALUE] unless it is an ancestor.
  public long forkMillis(ClusterLineage other) {
    return ancestors.stream()
        .filter(each -> each.wrote(other) && each.timeMillis() > 0)
        .mapToLong(Ancestor::timeMillis)
        .max()
        .orElse(Long.MAX_VALUE);
  }

  /// Returns whether the state of a cluster at a time is in the history of this one: that is this
  /// cluster, or an ancestor up to the state that was restored.
  boolean includes(ClusterLineage other, long millis) {
    long fork = forkMillis(other);
    return continues(other) || (fork != Long.MAX_VALUE && millis <= fork);
  }

  /// Returns whether a name that a user has specified is the UUID or the instance of this cluster.
  boolean isNamed(String name) {
    return name.equals(cluster) || (!instance.isEmpty() && name.equals(instance));
  }

  /// Returns the cluster for display.
  public String label() {
    return instance.isEmpty() ? cluster : cluster + " (instance " + instance + ")";
  }

  /// Returns the cluster, and the state that it was restored from, for display.
  public String describe() {
    return ancestors.isEmpty()
        ? label()
        : label() + ", restored from " + ancestors.getLast().backup();
  }

  /// Returns whether this is the cluster that wrote an earlier backup.
  public boolean continues(ClusterLineage earlier) {
    return cluster.equals(earlier.cluster)
        && (earlier.instance.isEmpty()
            ? ancestors.equals(earlier.ancestors)
            : instance.equals(earlier.instance));
  }

  /// Returns whether this cluster has the same origin as the one that wrote an earlier backup.
  boolean isRelatedTo(ClusterLineage earlier) {
    return origin().continues(earlier.origin())
        || (!ancestors.isEmpty() && earlier.origin().continues(origin()));
  }

  /// Returns whether a backup shows an earlier state of this cluster's data. That excludes what an
  /// ancestor wrote after the backup that was restored.
  public boolean descendsFrom(String id, Manifest backup) {
    return continues(backup.lineage())
        || ancestors.stream().anyMatch(each -> each.includes(id, backup));
  }

  static List<Map<String, Object>> encode(List<Ancestor> ancestors) {
    return ancestors.stream()
        .map(
            each ->
                JsonFields.of(
                    "cluster",
                    each.cluster(),
                    "instance",
                    each.instance(),
                    "backup",
                    each.backup(),
                    "cut",
                    Instant.ofEpochMilli(each.timeMillis()).toString()))
        .toList();
  }

  static ClusterLineage decode(String cluster, String instance, JsonNode ancestors) {
    List<Ancestor> decoded = new ArrayList<>();
    for (JsonNode each : ancestors) {
      long timeMillis = Instant.parse(each.path("cut").asString()).toEpochMilli();
      decoded.add(
          new Ancestor(
              each.path("cluster").asString(),
              each.path("instance").asString(""),
              each.path("backup").asString(""),
              timeMillis));
    }
    return new ClusterLineage(cluster, instance, decoded);
  }
}
