package dev.gamut.admin;

import dev.gamut.backup.archive.RepositoryProbe;
import dev.gamut.model.BackupState;
import dev.gamut.wire.NodeStatus;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// The effect of the backup schedule on the cluster's health.
///
/// Nodes report it as status figures, which are absent unless there is a problem. Every user sees
/// the same health, while locations and error messages stay restricted to the backup role.
public final class BackupHealth {
  private static final String FAILING = "backup_schedule_failing";
  private static final String OVERDUE = "backup_overdue";
  private static final String GAP = "backup_restore_point_gap";
  private static final String NO_KEY = "backup_key_unusable";
  private static final String NO_LOCATION = "backup_location_unusable";

  record Problem(String what, HealthRemedy remedy) {}

  private BackupHealth() {}

  /// Returns the figures of one node.
  ///
  /// @param failure null unless the node cannot open the repository
  public static Map<String, Long> figures(
      BackupState state, RepositoryProbe.@Nullable Failure failure, Instant now) {
    Map<String, Long> figures = new TreeMap<>();
    BackupScheduleView view = BackupScheduleView.of(state, now);
    if (view == null) {
      return figures;
    }
    if (view.condition().equals("failing")) {
      figures.put(FAILING, 1L);
    } else if (view.condition().equals("lagging")) {
      figures.put(view.isInGap() ? GAP : OVERDUE, 1L);
    }
    if (failure != null) {
      figures.put(failure.isOfKey() ? NO_KEY : NO_LOCATION, 1L);
    }
    return figures;
  }

  /// Returns whether the figures of a node report that it cannot open the repository.
  public static boolean isRepositoryUnusable(Map<String, Long> figures) {
    return figures.containsKey(NO_KEY) || figures.containsKey(NO_LOCATION);
  }

  /// @param clusterOption see [SuggestedCommandSuffix]
  static List<Problem> problems(ObservedCluster facts, String clusterOption) {
    List<NodeStatus> nodes =
        facts.nodes().stream()
            .map(node -> facts.status(node.id()))
            .filter(Objects::nonNull)
            .toList();
    // The status of the schedule is in the catalog, of which a node may have an outdated copy.
    long version = nodes.stream().mapToLong(NodeStatus::catalogVersion).max().orElse(0);
    List<NodeStatus> current =
        nodes.stream().filter(node -> node.catalogVersion() == version).toList();
    String show = "gamut backup schedule show" + clusterOption;
    List<Problem> problems = new ArrayList<>();
    if (!reporting(FAILING, current).isEmpty()) {
      problems.add(
          new Problem("the backup schedule is failing", new HealthRemedy("Show the error", show)));
    } else if (!reporting(GAP, current).isEmpty()) {
      problems.add(
          new Problem(
              "the backup schedule has no recent restore point of all tables",
              new HealthRemedy(
                  "A new, restored or migrated table has none until it is backed up", show)));
    } else if (!reporting(OVERDUE, current).isEmpty()) {
      problems.add(
          new Problem(
              "a scheduled backup is overdue", new HealthRemedy("Check the schedule", show)));
    }
    addUnusable(reporting(NO_KEY, nodes), "Install the current backup key file", problems);
    addUnusable(
        reporting(NO_LOCATION, nodes), "Check the backup mount or the AWS variables", problems);
    return problems;
  }

  private static void addUnusable(String nodes, String advice, List<Problem> problems) {
    if (!nodes.isEmpty()) {
      problems.add(
          new Problem(
              nodes + " cannot open the backup repository",
              new HealthRemedy(
                  advice + " on " + nodes + " (see the log event backup-failed)", null)));
    }
  }

  private static String reporting(String figure, List<NodeStatus> nodes) {
    return String.join(
        ", ",
        nodes.stream()
            .filter(node -> node.figures().containsKey(figure))
            .map(node -> node.node().toString())
            .toList());
  }
}
