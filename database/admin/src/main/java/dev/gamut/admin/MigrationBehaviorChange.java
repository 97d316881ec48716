package dev.gamut.admin;

import dev.gamut.base.Release;
import dev.gamut.base.Text;
import dev.gamut.model.Catalog;
import dev.gamut.model.ItemConversion;
import dev.gamut.model.Level;
import dev.gamut.model.Member;
import dev.gamut.model.PartitionBy;
import dev.gamut.model.PartitionDescriptor;
import dev.gamut.model.Table;
import dev.gamut.model.TableSpec;
import dev.gamut.wire.ClientApi;
import dev.gamut.wire.NodeLoadMetrics;
import dev.gamut.wire.NodeStatus;
import dev.gamut.wire.RequestIntent;
import dev.gamut.wire.RequestRules;
import dev.gamut.wire.RequestShape;
import dev.gamut.wire.RequestShape.Guard;
import dev.gamut.wire.RequestShape.Kind;
import dev.gamut.wire.TableUse;
import dev.gamut.wire.report.NodeReport;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// A change of behavior that a table's users must know of before the table is migrated.
///
/// @param isRefused whether such requests fail from then on
/// @param secondsAgo when a node was last asked for that; negative if none was since it started
/// @param interfaces through which it was asked for
public record MigrationBehaviorChange(
    String text, boolean isRefused, long secondsAgo, List<ClientApi> interfaces) {
  /// Callers that asked for something within this time are taken to need it.
  private static final long RECENT_SECONDS = 3_600;

  /// Free beside a copy: for the journal, and for compactions.
  private static final long SPARE_BYTES = 512L << 20;

  /// The speed of a copy under load on a small machine, for estimates.
  private static final long COPIED_ITEMS_PER_SECOND = 5_000;

  private static final String OLD_CLIENTS =
      "clients of release 0.4.0 or earlier may fail, lose an update or miss changes, until they"
          + " are upgraded";

  /// Returns what a table offers now and would not offer after a conversion: first what callers
  /// have used, then the common requests that they have not.
  public static List<MigrationBehaviorChange> of(
      Table table, TableSpec wanted, List<NodeStatus> nodes) {
    TableSpec now = table.spec();
    Map<Effect, List<TableUse.Recorded>> affected = new LinkedHashMap<>();
    for (TableUse.Recorded recorded : uses(table, nodes)) {
      for (Effect effect : effects(recorded.use(), now, wanted)) {
        affected.computeIfAbsent(effect, _ -> new ArrayList<>()).add(recorded);
      }
    }
    for (RequestShape shape : commonShapes()) {
      TableUse use = new TableUse(ClientApi.JAVA, Release.CURRENT, RequestIntent.EXPLICIT, shape);
      effects(use, now, wanted).forEach(effect -> affected.putIfAbsent(effect, List.of()));
    }
    List<MigrationBehaviorChange> all = new ArrayList<>();
    affected.forEach((effect, uses) -> all.add(of(effect, uses)));
    forAll(now, wanted).forEach(text -> all.add(of(new Effect(text, false), List.of())));
    return all;
  }

  private record Effect(String text, boolean isRefused) {}

  private static MigrationBehaviorChange of(Effect effect, List<TableUse.Recorded> uses) {
    return new MigrationBehaviorChange(
        effect.text(),
        effect.isRefused(),
        uses.stream().mapToLong(TableUse.Recorded::secondsAgo).min().orElse(-1),
        uses.stream().map(each -> each.use().api()).distinct().sorted().toList());
  }

  /// The gateways of a node that was not upgraded yet look like old clients, so such uses count
  /// only if they came after the last start of a node.
  private static List<TableUse.Recorded> uses(Table table, List<NodeStatus> nodes) {
    long sinceStartMillis = nodes.stream().mapToLong(NodeStatus::uptimeMillis).min().orElse(0);
    return TableUse.recorded(table.id(), nodes).stream()
        .filter(each -> !isOfOldClient(each.use()) || each.secondsAgo() * 1_000 <= sinceStartMillis)
        .toList();
  }

  private static boolean isOfOldClient(TableUse use) {
    return use.release().equals(TableUse.UNKNOWN_RELEASE);
  }

  private static List<Effect> effects(TableUse use, TableSpec now, TableSpec wanted) {
    List<Effect> effects = new ArrayList<>();
    if (isOfOldClient(use)) {
      effects.add(new Effect(OLD_CLIENTS, true));
    }
    if (RequestRules.check(use, now) != null) {
      return effects;
    }
    RequestRules.Rejection rejection = RequestRules.check(use, wanted);
    String changed = rejection == null ? changedMeaning(use, now, wanted) : null;
    if (rejection != null) {
      effects.add(new Effect(rejection.requests() + " are rejected", true));
    } else if (changed != null) {
      effects.add(new Effect(changed, false));
    }
    return effects;
  }

  /// Requests whose fate is reported even if no node has seen them.
  private static List<RequestShape> commonShapes() {
    List<RequestShape> shapes = new ArrayList<>();
    for (Kind kind : Kind.values()) {
      shapes.add(RequestShape.of(kind, Guard.NONE, Level.OF_TABLE, 0));
    }
    for (Guard guard : Guard.values()) {
      shapes.add(RequestShape.of(Kind.PUT, guard, Level.OF_TABLE, 0));
    }
    for (Level.Kind level : Level.Kind.values()) {
      shapes.add(new RequestShape(Kind.GET, Guard.NONE, level, 0, 0, false));
    }
    shapes.add(RequestShape.of(Kind.GET, Guard.NONE, Level.OF_TABLE, 1));
    shapes.add(RequestShape.of(Kind.SCAN, Guard.NONE, Level.linearizable(), 0));
    shapes.add(RequestShape.of(Kind.ADD, Guard.NONE, Level.OF_TABLE, 0).undated());
    return shapes;
  }

  /// Describes a request that both tables accept but treat differently; null for any other.
  private static @Nullable String changedMeaning(TableUse use, TableSpec now, TableSpec wanted) {
    RequestShape shape = use.shape();
    if (use.intent() != RequestIntent.EXPLICIT) {
      return null;
    }
    if (shape.kind() == Kind.PUT
        && shape.guard() == Guard.NONE
        && ItemConversion.keepsSiblings(wanted)
        && !ItemConversion.keepsSiblings(now)) {
      return "a put without the context of a read adds a sibling instead of replacing the"
          + " value, unless you specify --conflict last-writer-wins";
    }
    return shape.guard() == Guard.CONTEXT
            && wanted.strategy().ordersWrites()
            && now.strategy().hasQuorums()
        ? "a write with the context of a read is rejected if the item was written after"
            + " that read"
        : null;
  }

  private static List<String> forAll(TableSpec now, TableSpec wanted) {
    List<String> texts = new ArrayList<>();
    if (now.strategy().isReplicated() && !wanted.strategy().isReplicated()) {
      texts.add("each partition is stored on one node and is lost if that node is lost");
    }
    if (!now.acknowledgement().canLose() && wanted.acknowledgement().canLose()) {
      texts.add("a failover may lose the last acknowledged writes");
    }
    if (now.strategy().hasQuorums() && wanted.strategy().canBeResized()) {
      texts.add("a partition accepts writes only where a majority of its replicas is reachable");
    }
    if (now.strategy().ordersWrites()
        && wanted.strategy().hasQuorums()
        && !wanted.quorums().conditionalOnly()) {
      texts.add(
          "reads that specify no level are " + TableText.levelOf(wanted) + ", not linearizable");
    }
    if (now.partitionBy() == PartitionBy.RANGE && wanted.partitionBy() == PartitionBy.HASH) {
      texts.add("scans do not return items in key order");
    }
    if (ItemConversion.hidesValues(now) && !ItemConversion.hidesValues(wanted)) {
      texts.add(
          "a key that was written concurrently retains only the value that reads currently"
              + " return");
    }
    if (now.quorums().conflict().hasLedger()) {
      texts.add(
          "the old table retains its items on disk for 24 hours if its conflict log has entries");
    }
    return texts;
  }

  /// Whether callers would fail who are at work now.
  public boolean isInTheWay() {
    return isRefused && secondsAgo >= 0 && secondsAgo < RECENT_SECONDS;
  }

  /// `transactions are refused: callers used that 3 s ago, through the Java client`.
  public String toText() {
    if (secondsAgo < 0) {
      return text;
    }
    String ago =
        secondsAgo < 120
            ? secondsAgo + " s"
            : secondsAgo < 7_200 ? secondsAgo / 60 + " min" : secondsAgo / 3_600 + " h";
    String through =
        interfaces.stream().map(ClientApi::description).collect(Collectors.joining(" and "));
    return text + ": last used " + ago + " ago, through " + through;
  }

  public Map<String, Object> toMap() {
    Map<String, Object> fields = new LinkedHashMap<>();
    fields.put("what", text);
    fields.put("refused", isRefused);
    if (secondsAgo >= 0) {
      fields.put("usedSecondsAgo", secondsAgo);
      fields.put("interfaces", interfaces.stream().map(Text::label).toList());
    }
    return fields;
  }

  /// `3 keys have several values`: those that a table has no place for.
  public static String leftOver(long keys, TableSpec wanted) {
    return Text.count(keys, "key")
        + (keys == 1 ? " has " : " have ")
        + (ItemConversion.counts(wanted) ? "a value that cannot be a counter" : "several values");
  }

  /// The disk space that a conversion needs until the copy has replaced its table.
  ///
  /// @param bytes on all nodes together, about
  /// @param shortage which nodes have too little, in words; empty when all have enough
  public record DiskNeed(long bytes, List<String> shortage) {
    public static DiskNeed of(
        Table table, TableSpec wanted, Catalog catalog, List<NodeStatus> nodes) {
      long stored =
          nodes.stream().mapToLong(node -> NodeReport.of(node).tableBytes(table.id())).sum();
      int sites = wanted.strategy().isOfSites() ? Member.sites(catalog.replicaNodes()).size() : 1;
      long replicas = (long) sites * wanted.replicaCount();
      long bytes = stored / table.partitions().getFirst().replicas().size() * replicas;
      long changes = changeBytes(table, stored, nodes);
      long each =
          bytes
              / Math.clamp(
                  replicas * wanted.partitionCount(),
                  1,
                  Math.max(1, catalog.replicaNodes().size()));
      each += changes / Math.max(1, catalog.replicaNodes().size());
      List<String> shortage = new ArrayList<>();
      for (NodeStatus node : nodes) {
        long free = Objects.requireNonNullElse(NodeReport.of(node).freeDiskBytes(), Long.MAX_VALUE);
        if (free < each + Math.min(each, SPARE_BYTES)) {
          shortage.add(
              Text.format(
                  "%s has %s free, and its share of the target table needs about %s",
                  node.node(), Text.size(free), Text.size(each)));
        }
      }
      return new DiskNeed(bytes + changes, shortage);
    }

    /// Estimates the change records that a table retains only because it is being copied. Each
    /// write retains about two items, the old and the new value, until the copy is complete.
    private static long changeBytes(Table table, long storedBytes, List<NodeStatus> nodes) {
      if (table.spec().changesMillis() > 0) {
        return 0;
      }
      long writesPerSecond = 0;
      for (NodeStatus node : nodes) {
        for (PartitionDescriptor partition : table.partitions()) {
          writesPerSecond +=
              NodeLoadMetrics.PartitionLoad.of(node, partition.id()).writesPerSecond();
        }
      }
      return storedBytes * 2 * writesPerSecond / COPIED_ITEMS_PER_SECOND;
    }
  }
}
