package dev.gamut.node.strategy.leaderless;

import dev.gamut.base.ByteReader;
import dev.gamut.base.ByteWriter;
import dev.gamut.base.Bytes;
import dev.gamut.base.Frontier;
import dev.gamut.base.MalformedException;
import dev.gamut.model.PartitionDescriptor;
import dev.gamut.node.statemachine.StoreKeys;
import dev.gamut.node.strategy.leaderless.state.Acceptor;
import dev.gamut.node.strategy.leaderless.state.LeaderlessStateMachine;
import dev.gamut.node.strategy.replica.ReplicaHost;
import dev.gamut.replication.paxos.AcceptorGarbageCollection.GarbageCollectionEvent.Held;
import dev.gamut.replication.paxos.AcceptorState;
import dev.gamut.replication.paxos.BallotFloor;
import dev.gamut.storage.Store;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Reads the per-key states of an acceptor (promised and accepted ballots), page by page.
///
/// A page is sent to another replica as `id varint · next bytes · key count varint · (key · state)
/// · floor · seen`. An empty `next` marks the last page.
public final class AcceptorStateReader {
  private final ReplicaHost host;
  private final PartitionDescriptor descriptor;
  private final LeaderlessStateMachine machine;
  private final int countMax;

  /// One page of acceptor states.
  ///
  /// @param next the first key of the next page, or null if this is the last page
  /// @param floor the acceptor's promise for all keys, taken after the read. It covers the keys
  ///   whose states the acceptor has dropped
  /// @param seen the replica's frontier after the read, which includes every write that the states
  ///   report as decided
  record Page(long id, @Nullable Bytes next, List<Held> entries, BallotFloor floor, Frontier seen) {
    void write(ByteWriter out) {
      out.varint(id).bytes(next == null ? Bytes.EMPTY : next).varint(entries.size());
      entries.forEach(entry -> out.bytes(entry.key()).bytes(entry.state().encode()));
      floor.write(out);
      seen.write(out);
    }

    static Page read(ByteReader in) throws MalformedException {
      long id = in.varint();
      Bytes next = in.bytes();
      int count = in.count(2);
      List<Held> entries = new ArrayList<>(count);
      for (int i = 0; i < count; i++) {
        entries.add(new Held(in.bytes(), AcceptorState.decode(in.bytes())));
      }
      BallotFloor floor = BallotFloor.read(in);
      return new Page(id, next.isEmpty() ? null : next, entries, floor, Frontier.read(in));
    }
  }

  AcceptorStateReader(
      ReplicaHost host,
      PartitionDescriptor descriptor,
      LeaderlessStateMachine machine,
      int countMax) {
    this.host = host;
    this.descriptor = descriptor;
    this.machine = machine;
    this.countMax = countMax;
  }

  void read(long id, Bytes from, int bytesMax, Consumer<Page> done) {
    Bytes start = StoreKeys.acceptor(descriptor, from);
    int prefix = StoreKeys.acceptor(descriptor, Bytes.EMPTY).length();
    host.store()
        .scan(
            new Store.Range(start, StoreKeys.acceptorsTo(descriptor), countMax, bytesMax),
            page -> {
              List<Held> entries = new ArrayList<>(page.entries().size());
              for (Store.Entry entry : page.entries()) {
                Bytes key = entry.key().slice(prefix, entry.key().length());
                entries.add(new Held(key, Acceptor.decode(entry.value())));
              }
              Bytes next = page.next();
              Bytes encodedKey = next == null ? null : next.slice(prefix, next.length());
              BallotFloor floor = machine.acceptor().floor();
              done.accept(new Page(id, encodedKey, entries, floor, machine.seen()));
            });
  }
}
