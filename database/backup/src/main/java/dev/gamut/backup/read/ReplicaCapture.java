package dev.gamut.backup.read;

import dev.gamut.base.Buggify.Limit;
import dev.gamut.base.Bytes;
import dev.gamut.base.NodeId;
import dev.gamut.client.core.BackupCall;
import dev.gamut.client.core.Call;
import dev.gamut.client.core.ReadQuorumCoverage;
import dev.gamut.client.core.Reply;
import dev.gamut.client.snapshot.PartitionRowPager;
import dev.gamut.client.snapshot.SnapshotOmissions;
import dev.gamut.model.Item;
import dev.gamut.model.PartitionDescriptor;
import dev.gamut.model.Table;
import dev.gamut.wire.ReadChangedKeys;
import dev.gamut.wire.TrackedChanges;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/// Reads the changed items of a leaderless or multi-leader partition. Each replica has a feed of
/// its own, so the keys of all of them are collected, and the items of those keys are merged from
/// all replicas. Items that are merged from too few replicas are not returned, because they can be
/// older than what was returned before.
final class ReplicaCapture implements PartitionCapture {
  /// Items are read once this many pages of keys have been collected.
  private static final Limit PAGES_MAX = new Limit("backup.capture-key-pages", 8, 1, 2);

  private static final Limit REQUEST_BYTES =
      new Limit("backup.capture-key-bytes", 128 << 10, 1, 100);

  private enum Phase {
    START,
    /// A handoff node forgets a write once the replicas have it, so it is read first.
    HANDOFF_NODES,
    REPLICAS,
    /// Replicas without a usable position continue from that of another replica.
    NEW_REPLICAS,
    DONE
  }

  private final ChangeCapture capture;
  private final Table table;
  private final PartitionDescriptor partition;
  private final ReadQuorumCoverage coverage;
  private final Map<NodeId, Bytes> start = new TreeMap<>();

  /// The nodes that are being read, with their next positions.
  private final Map<NodeId, Bytes> reading = new TreeMap<>();

  /// The replicas that were read to their end, with those positions.
  private final TreeMap<NodeId, Bytes> ended = new TreeMap<>();

  /// The replicas that do not retain the changes, with their current positions.
  private final Map<NodeId, Bytes> gone = new TreeMap<>();

  private final Set<NodeId> unread = new TreeSet<>();
  private final Set<NodeId> settled = new TreeSet<>();
  private final TreeSet<Bytes> keys = new TreeSet<>();
  private List<Bytes> askedKeys = List.of();
  private Phase phase = Phase.START;
  private boolean hasDiverged;
  private boolean hasBacklog;
  private boolean hasIncompleteMerge;

  ReplicaCapture(
      ChangeCapture capture,
      Table table,
      PartitionDescriptor partition,
      Map<String, Bytes> positions) {
    this.capture = capture;
    this.table = table;
    this.partition = partition;
    this.coverage = new ReadQuorumCoverage(table.spec(), partition);
    for (NodeId node : partition.replicas()) {
      Bytes position = positions.get(name(node));
      if (position != null) {
        start.put(node, position);
      }
    }
    for (NodeId node : partition.participants()) {
      if (capture.down().contains(node) || partition.isRebuilding(node)) {
        unread.add(node);
      }
    }
  }

  private String name(NodeId node) {
    return partition.id() + "/" + node;
  }

  @Override
  public List<Call> next() {
    while (reading.isEmpty() && phase != Phase.DONE) {
      phase = Phase.values()[phase.ordinal() + 1];
      enterPhase();
    }
    if (!keys.isEmpty()
        && (reading.isEmpty() || PAGES_MAX.isReachedBy(keys.size() / capture.pageCount()))) {
      return List.of(readItems());
    }
    askedKeys = List.of();
    List<Call> calls = new ArrayList<>();
    reading.forEach(
        (node, after) -> {
          var read =
              new ReadChangedKeys(
                  after, capture.pageCount(), keyPageBytes(), !settled.contains(node));
          calls.add(
              new BackupCall.ListChangedKeys(
                  table.id(),
                  partition.from(),
                  partition.epoch(),
                  node,
                  read,
                  capture.calls().timeoutNanos()));
        });
    return calls;
  }

  private int keyPageBytes() {
    return hasBacklog ? PartitionRowPager.PAGE_BYTES : ChangeCapture.FIRST_PAGE_BYTES.getInt();
  }

  /// The pages of all replicas are in memory until the slowest has answered.
  @Override
  public int requestedBytes() {
    return askedKeys.isEmpty()
        ? reading.size() * keyPageBytes()
        : partition.replicas().size() * PartitionRowPager.PAGE_BYTES;
  }

  private void enterPhase() {
    if (phase == Phase.HANDOFF_NODES && !start.isEmpty()) {
      coverage.handoffNodes().forEach(node -> reading.put(node, Bytes.EMPTY));
    } else if (phase == Phase.REPLICAS) {
      partition
          .replicas()
          .forEach(node -> reading.put(node, start.getOrDefault(node, Bytes.EMPTY)));
    } else if (phase == Phase.NEW_REPLICAS && !ended.isEmpty() && !hasDiverged) {
      gone.keySet().forEach(node -> reading.put(node, ended.firstEntry().getValue()));
    }
    reading.keySet().removeAll(unread);
  }

  private Call readItems() {
    List<Bytes> batch = new ArrayList<>();
    int bytes = 0;
    for (Bytes key : keys) {
      if (batch.size() == capture.pageCount() || REQUEST_BYTES.isReachedBy(bytes)) {
        break;
      }
      batch.add(key);
      bytes += key.length();
    }
    askedKeys = batch;
    return new BackupCall.ScanReplicas(
        table.id(),
        partition.from(),
        List.copyOf(unread),
        partition.replicas(),
        batch.size(),
        PartitionRowPager.PAGE_BYTES,
        capture.calls().timeoutNanos(),
        batch,
        true);
  }

  @Override
  public void accept(List<Reply> replies) throws IOException {
    if (!askedKeys.isEmpty()) {
      acceptItems(replies.getFirst());
      return;
    }
    List<NodeId> nodes = List.copyOf(reading.keySet());
    for (int i = 0; i < nodes.size(); i++) {
      acceptKeys(nodes.get(i), replies.get(i));
    }
  }

  private void acceptKeys(NodeId node, Reply reply) {
    reading.remove(node);
    if (!(reply instanceof Reply.Part(TrackedChanges changes))) {
      unread.add(node);
      return;
    }
    if (changes.isSettled()) {
      settled.add(node);
    }
    changes.page().items().forEach(each -> keys.add(each.encodedKey()));
    switch (changes.state()) {
      case MORE -> {
        reading.put(node, changes.position());
        hasBacklog = true;
      }
      case END -> {
        if (phase != Phase.HANDOFF_NODES) {
          gone.remove(node);
          ended.put(node, changes.position());
        }
      }
      case GONE, DIVERGED -> gone.put(node, changes.position());
      case UNTRACKED -> unread.add(node);
    }
    hasDiverged |= changes.state() == TrackedChanges.State.DIVERGED;
  }

  private void acceptItems(Reply reply) throws IOException {
    unread.addAll(
        reply instanceof Reply.MergedPage page ? page.unread() : partition.participants());
    if (!(reply instanceof Reply.MergedPage merged) || !merged.isComplete()) {
      hasIncompleteMerge = true;
      ended.clear();
      keys.clear();
      reading.clear();
      phase = Phase.DONE;
      return;
    }
    Map<Bytes, Item> items = new HashMap<>();
    merged
        .page()
        .rows()
        .forEach(row -> items.put(row.key().encodedKey(table.spec().partitionBy()), row.item()));
    Bytes end = merged.page().resume();
    for (Bytes key : askedKeys) {
      if (end != null && key.compareTo(end) >= 0) {
        break;
      }
      capture.sink().add(table, key, items.getOrDefault(key, Item.NOTHING));
      keys.remove(key);
    }
  }

  /// Returns whether every write that was acknowledged before the read has been returned.
  private boolean isComplete() {
    return !hasIncompleteMerge && coverage.isComplete(missing(), settled);
  }

  /// Returns whether changes are lost, rather than on nodes that may return.
  private boolean isBroken() {
    return hasDiverged
        || (!coverage.isComplete(missing(), settled) && coverage.isComplete(unread, settled));
  }

  private Set<NodeId> missing() {
    Set<NodeId> missing = new TreeSet<>(unread);
    missing.addAll(gone.keySet());
    return missing;
  }

  @Override
  public ChangeCaptureResult result() {
    Map<NodeId, Bytes> positions = new TreeMap<>(isBroken() ? gone : start);
    // A replica advances only if its items were read as well as its keys.
    ended.forEach(
        (node, position) -> {
          if (!unread.contains(node)) {
            positions.put(node, position);
          }
        });
    List<String> reasons =
        isComplete() || isBroken() ? List.of() : List.of(partition.id() + ": " + reason());
    return ChangeCaptureResult.of(named(start), named(positions), reasons, isBroken());
  }

  private Map<String, Bytes> named(Map<NodeId, Bytes> positions) {
    Map<String, Bytes> named = new TreeMap<>();
    positions.forEach((node, position) -> named.put(name(node), position));
    return named;
  }

  private String reason() {
    Set<NodeId> missing = missing();
    if (coverage.isComplete(missing, settled)) {
      return SnapshotOmissions.UNCONFIRMED_MOVE;
    }
    return missing.isEmpty()
        ? "its conditional writes could not be completed in time"
        : "acknowledged writes may be stored only on "
            + SnapshotOmissions.names(missing)
            + ", which could not be read";
  }
}
