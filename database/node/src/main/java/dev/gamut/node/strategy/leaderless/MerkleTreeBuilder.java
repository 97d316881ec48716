package dev.gamut.node.strategy.leaderless;

import dev.gamut.base.Buggify.Limit;
import dev.gamut.base.Bytes;
import dev.gamut.base.Frontier;
import dev.gamut.base.LogLine;
import dev.gamut.io.Loop;
import dev.gamut.model.PartitionDescriptor;
import dev.gamut.node.statemachine.ItemWriter;
import dev.gamut.node.statemachine.StoreKeys;
import dev.gamut.node.strategy.leaderless.state.LeaderlessStateMachine;
import dev.gamut.node.strategy.replica.ReplicaEvent;
import dev.gamut.node.strategy.replica.ReplicaHost;
import dev.gamut.node.strategy.replica.ReplicaObserver;
import dev.gamut.replication.leaderless.merkle.ConsistencyCheckConfig;
import dev.gamut.replication.leaderless.merkle.MerkleBuckets;
import dev.gamut.replication.leaderless.merkle.MerkleKeyPage;
import dev.gamut.replication.leaderless.merkle.MerkleKeyPage.KeyHashes;
import dev.gamut.replication.leaderless.merkle.MerkleKeyQuery;
import dev.gamut.replication.leaderless.merkle.MerkleTree;
import dev.gamut.replication.leaderless.message.LeaderlessEffect;
import dev.gamut.storage.Store;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Reads a replica's items for the consistency check. Builds the Merkle tree from a paced scan of
/// all items, and lists the keys of the buckets whose hashes differ between replicas.
final class MerkleTreeBuilder {
  private static final Limit COUNT_MAX = new Limit("leaderless.merkle-page-count", 2_000, 1, 4);

  private final ReplicaHost host;
  private final PartitionDescriptor descriptor;
  private final LeaderlessStateMachine machine;
  private final MerkleTree tree;
  private final ConsistencyCheckConfig config;
  private Loop.@Nullable Timer timer;
  private boolean closed;

  MerkleTreeBuilder(
      ReplicaHost host,
      PartitionDescriptor descriptor,
      LeaderlessStateMachine machine,
      ConsistencyCheckConfig config) {
    this.host = host;
    this.descriptor = descriptor;
    this.machine = machine;
    this.tree = machine.tree();
    this.config = config;
  }

  /// Schedules periodic builds of the tree. A random initial delay staggers the partitions of a
  /// node.
  void start() {
    if (machine.rules().replica() && descriptor.replicas().size() > 1) {
      scheduleStep(Math.floorMod(host.seed(), config.everyNanos()));
    }
  }

  private void scheduleStep(long nanos) {
    timer = host.loop().schedule(host.monotonicNanos() + nanos, this::step);
  }

  private void step() {
    if (closed) {
      return;
    }
    if (!tree.isBuilding()) {
      tree.rebuild();
    }
    Bytes from = tree.ask();
    Bytes start =
        from.isEmpty() ? StoreKeys.itemsFrom(descriptor) : StoreKeys.item(descriptor.table(), from);
    host.store()
        .scan(
            new Store.Range(
                start, StoreKeys.itemsTo(descriptor), COUNT_MAX.getInt(), config.pageBytesMax()),
            this::handlePage);
  }

  private void handlePage(Store.Page page) {
    if (closed) {
      return;
    }
    List<MerkleTree.Held> held = new ArrayList<>(page.entries().size());
    for (Store.Entry entry : page.entries()) {
      held.add(
          new MerkleTree.Held(
              StoreKeys.encodedKeyOf(entry.key()), ItemWriter.decode(entry.value())));
    }
    Bytes next = page.next();
    tree.took(held, next == null ? null : StoreKeys.encodedKeyOf(next));
    scheduleStep(tree.isBuilding() ? config.pageNanos() : config.rebuildNanos());
  }

  /// Reads the next page of key hashes in the requested buckets.
  void read(MerkleKeyQuery query, Consumer<MerkleKeyPage> done) {
    Frontier before = machine.seen();
    BitSet wanted = query.bucketSet();
    MerkleBuckets.Span span = tree.buckets().next(wanted, query.from());
    Bytes end = StoreKeys.itemsTo(descriptor);
    Bytes start = span == null ? end : startKey(span.from());
    if (span == null || start.compareTo(end) >= 0) {
      done.accept(new MerkleKeyPage(before, before, List.of(), null));
      return;
    }
    Bytes to = span.to();
    Bytes stop = to == null ? end : StoreKeys.item(descriptor.table(), to);
    boolean last = stop.compareTo(end) >= 0;
    host.store()
        .scan(
            new Store.Range(start, last ? end : stop, COUNT_MAX.getInt(), query.bytesMax()),
            page -> {
              if (!closed) {
                Bytes next = page.next();
                Bytes more = next == null ? null : StoreKeys.encodedKeyOf(next);
                List<KeyHashes> keys = keys(page, wanted);
                Bytes resumeKey = more == null && !last ? to : more;
                // A write that is stored but not yet in the frontier may have superseded a value,
                // too.
                Frontier after = machine.seen().join(machine.sync().unlisted().withoutGaps());
                done.accept(new MerkleKeyPage(before, after, keys, resumeKey));
              }
            });
  }

  private Bytes startKey(Bytes from) {
    Bytes first = StoreKeys.itemsFrom(descriptor);
    Bytes start = StoreKeys.item(descriptor.table(), from);
    return start.compareTo(first) < 0 ? first : start;
  }

  private List<KeyHashes> keys(Store.Page page, BitSet wanted) {
    List<KeyHashes> keys = new ArrayList<>();
    for (Store.Entry entry : page.entries()) {
      Bytes encodedKey = StoreKeys.encodedKeyOf(entry.key());
      if (tree.buckets().isIn(encodedKey, wanted)) {
        KeyHashes hashes = KeyHashes.of(encodedKey, ItemWriter.decode(entry.value()));
        if (hashes != null) {
          keys.add(hashes);
        }
      }
    }
    return keys;
  }

  void report(LeaderlessEffect.Found found) {
    switch (found) {
      case LeaderlessEffect.ComparisonEnded _ -> host.count(ReplicaEvent.COMPARISON);
      case LeaderlessEffect.Differs differs -> {
        host.count(ReplicaEvent.DIFFERENCE);
        logDifference(differs);
      }
    }
  }

  /// Logs a key that differs between two replicas.
  private void logDifference(LeaderlessEffect.Differs differs) {
    Object key = machine.keyAt(differs.encodedKey());
    host.event(
        LogLine.of(
            "replica-differs",
            "partition",
            descriptor.id(),
            "key",
            key,
            "peer",
            differs.peer(),
            "here",
            differs.here(),
            "there",
            differs.there()));
    ReplicaObserver probe = host.probe();
    if (probe != null) {
      probe.differs(descriptor.id(), key + " here and on " + differs.peer() + ": " + differs);
    }
  }

  void close() {
    closed = true;
    if (timer != null) {
      timer.cancel();
    }
  }
}
