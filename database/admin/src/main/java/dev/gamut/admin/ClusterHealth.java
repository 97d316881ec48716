package dev.gamut.admin;

import dev.gamut.admin.ObservedCluster.NodeReach;
import dev.gamut.base.ClusterVersion;
import dev.gamut.base.NodeId;
import dev.gamut.base.PartitionId;
import dev.gamut.base.Text;
import dev.gamut.model.Catalog;
import dev.gamut.model.Member;
import dev.gamut.model.StrategyKind;
import dev.gamut.model.Table;
import dev.gamut.model.internal.TableState;
import dev.gamut.wire.NodeStatus;
import dev.gamut.wire.StuckTransactionLock;
import dev.gamut.wire.report.NodeReport;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Summarizes the health of a cluster in one line.
///
/// @param what is wrong; how many nodes serve when nothing is
/// @param remedies what to do about it; empty for nothing
/// @param since null when it is well, or if nobody knows
public record ClusterHealth(
    State state, String what, List<HealthRemedy> remedies, @Nullable Instant since) {
  /// How much is wrong.
  public enum State {
    /// Every node serves, and every partition that needs a leader has one.
    HEALTHY("green"),
    /// Everything can be read and written, and something is wrong.
    DEGRADED("yellow"),
    /// Some table cannot be written, or not be read.
    UNAVAILABLE("red");

    private final String colour;

    State(String colour) {
      this.colour = colour;
    }

    public String colour() {
      return colour;
    }
  }

  /// @param dataOption see [SuggestedCommandSuffix]
  public static ClusterHealth of(ObservedCluster facts, String dataOption) {
    ClusterHealth health = withoutLocks(facts, dataOption);
    List<String> all = new ArrayList<>(locks(facts));
    all.addAll(rejectedReleases(facts));
    List<HealthRemedy> remedies = new ArrayList<>(health.remedies);
    for (ConsumerLag failing : facts.consumers().failing()) {
      all.add(failing.trouble());
      remedies.add(failing.remedy(dataOption));
    }
    for (BackupHealth.Problem problem : BackupHealth.problems(facts, dataOption)) {
      all.add(problem.what());
      remedies.add(problem.remedy());
    }
    if (all.isEmpty()) {
      return health;
    }
    if (health.state != State.HEALTHY) {
      all.addFirst(health.what);
    }
    State state = health.state == State.HEALTHY ? State.DEGRADED : health.state;
    return new ClusterHealth(
        state, String.join("; ", all), remedies.stream().distinct().toList(), health.since);
  }

  /// Two sites of a local cluster that `gamut cut` has cut off from each other.
  ///
  /// @param dataOption how a command finds the cluster
  public record Cut(String first, String second, String dataOption) {}

  /// The same with cuts between sites, which need not show in what the nodes say.
  public ClusterHealth with(List<Cut> cuts) {
    if (cuts.isEmpty()) {
      return this;
    }
    boolean isHealthy = state == State.HEALTHY;
    List<String> all = new ArrayList<>(isHealthy ? List.of() : List.of(what));
    List<HealthRemedy> more = new ArrayList<>(remedies);
    for (Cut cut : cuts) {
      all.add(cut.first() + " and " + cut.second() + " are separated by a network partition");
      String heal = "gamut local heal " + cut.first() + " " + cut.second() + cut.dataOption();
      if (SuggestedCommandSuffix.isLocal(cut.dataOption())) {
        more.add(new HealthRemedy("", heal));
      }
    }
    return new ClusterHealth(
        isHealthy ? State.DEGRADED : state, String.join("; ", all), more, since);
  }

  private static ClusterHealth withoutLocks(ObservedCluster facts, String dataOption) {
    List<NodeReach> silent = facts.nodes().stream().filter(node -> !node.answers()).toList();
    ReplicaRequirement.Cause cause = shortage(facts, dataOption);
    if (cause != null) {
      return new ClusterHealth(State.UNAVAILABLE, cause.what(), cause.remedies(), lastOf(silent));
    }
    ReplicaRequirement.Cause impaired = ImpairedReplicas.firstShortage(facts, dataOption);
    if (impaired != null) {
      String what =
          Stream.concat(Stream.of(impaired.what()), silent.stream().map(ClusterHealth::describe))
              .collect(Collectors.joining("; "));
      List<HealthRemedy> remedies =
          silent.isEmpty()
              ? impaired.remedies()
              : HealthRemedy.of(silent, silent.size(), dataOption);
      return new ClusterHealth(State.UNAVAILABLE, what, remedies, null);
    }
    if (!silent.isEmpty()) {
      String what = String.join(", ", silent.stream().map(ClusterHealth::describe).toList());
      List<HealthRemedy> remedies = HealthRemedy.of(silent, silent.size(), dataOption);
      List<String> refusing = refusing(facts);
      if (!refusing.isEmpty()) {
        String refused = "writes to " + String.join(", ", refusing) + " are rejected because ";
        return new ClusterHealth(State.UNAVAILABLE, refused + what, remedies, firstOf(silent));
      }
      return new ClusterHealth(State.DEGRADED, what, remedies, firstOf(silent));
    }
    List<String> troubles = troubles(facts);
    if (!troubles.isEmpty()) {
      return new ClusterHealth(State.DEGRADED, String.join("; ", troubles), List.of(), null);
    }
    int nodes = facts.nodes().size();
    return new ClusterHealth(
        State.HEALTHY,
        nodes == 1 ? "1 node is serving" : nodes + " nodes are serving",
        List.of(),
        null);
  }

  /// Since when some node has been missing.
  private static @Nullable Instant firstOf(List<NodeReach> silent) {
    return since(silent).min(Comparator.naturalOrder()).orElse(null);
  }

  /// Since when too many have been missing: each of them is known.
  private static @Nullable Instant lastOf(List<NodeReach> silent) {
    return since(silent).count() < silent.size()
        ? null
        : since(silent).max(Comparator.naturalOrder()).orElse(null);
  }

  private static Stream<Instant> since(List<NodeReach> silent) {
    return silent.stream().map(NodeReach::since).flatMap(Stream::ofNullable);
  }

  private static ReplicaRequirement.@Nullable Cause shortage(
      ObservedCluster facts, String dataOption) {
    Catalog catalog = facts.catalog();
    int responding = facts.answering().size();
    int missing = facts.nodes().size() / 2 + 1 - responding;
    if (catalog == null && responding > 0 && missing > 0) {
      return new ReplicaRequirement.Cause(
          Text.format(
              "%d of %d nodes %s, and no node has returned the list of tables",
              responding, facts.nodes().size(), responding == 1 ? "responds" : "respond"),
          HealthRemedy.of(
              facts.nodes().stream().filter(node -> !node.answers()).toList(),
              missing,
              dataOption));
    }
    List<ReplicaRequirement> demands = new ArrayList<>();
    if (catalog != null) {
      for (var access : List.of(ReplicaRequirement.Access.WRITE, ReplicaRequirement.Access.READ)) {
        for (String table : catalog.tables().keySet()) {
          demands.add(new ReplicaRequirement(table, access, 0));
        }
      }
    }
    demands.add(new ReplicaRequirement(null, ReplicaRequirement.Access.WRITE, 0));
    return ReplicaRequirement.firstUnmet(demands, facts, dataOption);
  }

  /// Single-leader tables that want more replicas for a write than are reached.
  private static List<String> refusing(ObservedCluster facts) {
    Catalog catalog = facts.catalog();
    if (catalog == null) {
      return List.of();
    }
    PartitionView.Known known = facts.known();
    return catalog.tables().values().stream()
        .filter(table -> table.spec().strategy() == StrategyKind.SINGLE_LEADER)
        .filter(table -> !TableState.of(table).isReplaced())
        .filter(table -> !table.spec().acknowledgement().goesOn())
        .filter(
            table ->
                PartitionView.of(table, known).stream().anyMatch(view -> view.reached() != null))
        .map(Table::name)
        .toList();
  }

  private static String describe(NodeReach node) {
    return node.id()
        + switch (node.state()) {
          case ANSWERS -> " responds";
          case STARTING -> " is starting";
          case PAUSED -> " is paused";
          case STOPPED -> " is stopped";
          case SILENT, CUT_OFF, UNREACHED -> " does not respond";
        };
  }

  /// What is wrong although every node answers.
  private static List<String> troubles(ObservedCluster facts) {
    List<String> troubles = new ArrayList<>();
    for (NodeReach node : facts.nodes()) {
      NodeStatus status = facts.status(node.id());
      if (status != null) {
        NodeReport report = NodeReport.of(status);
        long behind = report.replicasBehind();
        if (!status.mode().equals("serving")) {
          troubles.add(node.id() + " is " + status.mode());
        } else if (behind > 0) {
          troubles.add(node.id() + " is behind on " + Text.count(behind, "replica"));
        }
        if (report.isRejectingRequests()) {
          troubles.add(node.id() + " is overloaded and is rejecting some requests");
        }
        addClock(node.id(), report, troubles);
        addLinks(facts, status, troubles);
      }
    }
    Catalog catalog = facts.catalog();
    if (catalog == null) {
      troubles.add(
          "no node has returned the list of tables: the nodes are busy or have just started");
    } else {
      addLost(facts, catalog, troubles);
      PartitionView.Known known = facts.known();
      for (Table table : catalog.tables().values()) {
        addPartitions(table, known, troubles);
        DegradationView degradation = DegradationView.of(table, facts.members());
        if (degradation.isOn()) {
          troubles.add(
              Text.format(
                  "%s is in degraded mode on %s, as configured: %s",
                  table.name(), degradation.where(), degradation.declared()));
        }
      }
    }
    return troubles;
  }

  private static List<String> rejectedReleases(ObservedCluster facts) {
    List<String> rejections = new ArrayList<>();
    Collection<NodeStatus> statuses = facts.known().nodes().values();
    for (NodeReach node : facts.nodes()) {
      for (ClusterVersion required : ClusterVersion.values()) {

        if (statuses.stream()
            .anyMatch(status -> NodeReport.of(status).rejects(node.id(), required))) {
          rejections.add(required.rejectionOf(node.id()));
        }
      }
    }
    return rejections;
  }

  /// Keys that stay locked, by their table and the one whose partition decides.
  private static List<String> locks(ObservedCluster facts) {
    Map<String, Long> longest = new TreeMap<>();
    for (NodeStatus status : facts.known().nodes().values()) {
      for (StuckTransactionLock lock : NodeReport.of(status).longLocks()) {
        String what =
            Text.format(
                "transactions coordinated by %s hold locks on keys of %s",
                name(lock.home(), facts.catalog()), name(lock.partition(), facts.catalog()));
        longest.merge(what, lock.millis(), Math::max);
      }
    }
    return longest.entrySet().stream()
        .map(lock -> lock.getKey() + ", for " + length(Duration.ofMillis(lock.getValue())))
        .toList();
  }

  private static String name(PartitionId id, @Nullable Catalog catalog) {
    Stream<Table> tables = catalog == null ? Stream.of() : catalog.tables().values().stream();
    return tables
        .filter(table -> table.partitions().stream().anyMatch(each -> each.id().equals(id)))
        .map(Table::name)
        .findFirst()
        .orElse(id.toString());
  }

  /// A node that is given up for lost matters until others have its replicas, and while it runs.
  private static void addLost(ObservedCluster facts, Catalog catalog, List<String> troubles) {
    for (Member member : catalog.members()) {
      long replicas =
          catalog.partitions().values().stream()
              .filter(partition -> partition.replicas().contains(member.id()))
              .count();
      if (member.state() == Member.State.LOST && replicas > 0) {
        troubles.add(
            Text.format(
                "%s is lost, and other nodes have yet to rebuild %s",
                member.id(), Text.count(replicas, "replica")));
      }
      if (member.state() == Member.State.LOST && facts.status(member.id()) != null) {
        troubles.add(
            Text.format(
                "%s was declared lost but is running: stop it, or keep it with `gamut node drain"
                    + " %1$s --cancel`",
                member.id()));
      }
    }
  }

  private static void addLinks(ObservedCluster facts, NodeStatus status, List<String> troubles) {
    List<String> peers =
        facts.nodes().stream()
            .map(NodeReach::id)
            .filter(NodeReport.of(status)::isLinkDown)
            .map(NodeId::toString)
            .toList();
    if (!peers.isEmpty()) {
      troubles.add(status.node() + " has no connection to " + String.join(", ", peers));
    }
  }

  private static void addClock(NodeId node, NodeReport report, List<String> troubles) {
    long ahead = report.clockAheadMillis();
    long behind = report.clockBehindMillis();
    if (ahead != 0 || behind != 0) {
      troubles.add(
          Text.format(
              "the clock of %s is %s %s: correct it",
              node,
              length(Duration.ofMillis(Math.max(ahead, behind))),
              ahead > 0 ? "ahead" : "behind"));
    }
  }

  private static void addPartitions(Table table, PartitionView.Known known, List<String> troubles) {
    List<PartitionView> partitions = PartitionView.of(table, known);
    BiConsumer<Predicate<PartitionView>, String> report =
        (isAffected, trouble) -> {
          long count = partitions.stream().filter(isAffected).count();
          if (count > 0) {
            troubles.add(
                Text.format(
                    "%d of %d partitions of %s %s",
                    count, partitions.size(), table.name(), trouble));
          }
        };
    report.accept(PartitionView::lacksLeader, "without a leader");
    report.accept(PartitionView::isDamaged, "with a lost replica");
    report.accept(
        view -> view.hasRole(ImpairedReplicas.REBUILDING), "with a replica that is being rebuilt");
    report.accept(
        view -> view.hasRole(ImpairedReplicas.SUSPECT),
        "with a replica that is catching up after journal damage");
  }

  /// `17s`, `1m17s`, `2h1m` or `3d2h`.
  public static String length(Duration time) {
    return time.toDays() > 0
        ? Text.format("%dd%dh", time.toDays(), time.toHoursPart())
        : time.toHours() > 0
            ? Text.format("%dh%dm", time.toHours(), time.toMinutesPart())
            : time.toMinutes() > 0
                ? Text.format("%dm%ds", time.toMinutes(), time.toSecondsPart())
                : time.toSeconds() + "s";
  }

  /// On a line that fits a narrow terminal; the nodes below it say since when they are missing.
  public String toText(Instant now) {
    String time =
        since == null || state == State.UNAVAILABLE
            ? ""
            : " for " + length(Duration.between(since, now));
    return state.name().toLowerCase(Locale.ROOT) + time + ": " + what;
  }

  public Map<String, Object> toMap() {
    Map<String, Object> fields = new LinkedHashMap<>();
    fields.put("state", state.name().toLowerCase(Locale.ROOT));
    fields.put("what", what);
    if (since != null) {
      fields.put("since", since.truncatedTo(ChronoUnit.SECONDS).toString());
    }
    fields.put("remedies", remedies.stream().map(HealthRemedy::toMap).toList());
    return fields;
  }
}
