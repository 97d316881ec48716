package dev.gamut.node.strategy.leaderless.state;

import dev.gamut.base.Buggify.Limit;
import dev.gamut.base.ByteReader;
import dev.gamut.base.ByteWriter;
import dev.gamut.base.Bytes;
import dev.gamut.base.Dot;
import dev.gamut.base.Frontier;
import dev.gamut.base.MalformedException;
import dev.gamut.base.Version;
import dev.gamut.model.PartitionDescriptor;
import dev.gamut.model.internal.ReplicaOrigins;
import dev.gamut.node.statemachine.StoreKeys;
import dev.gamut.replication.leaderless.message.LeaderlessLogRecord;
import dev.gamut.replication.leaderless.message.Write;
import dev.gamut.replication.paxos.PaxosMessage;
import dev.gamut.storage.Store;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.TreeMap;

/// Tracks the dots that a replica has assigned to Paxos proposals and that are not in its frontier
/// yet, decided or not. The replica must never assign them again. After a restart it must determine
/// the outcome of each, because each is a gap in the frontier until then.
///
/// A dot is stored when its proposal is applied, so that the log can be truncated: a decision is
/// delayed for as long as a majority is unreachable.
///
/// Each dot has one record, `version 24 bytes · encoded key`. Its store key has the dot's sequence
/// number and, if the origin is derived, the origin.
public final class ProposedDots {
  private static final Limit PAGE_COUNT = new Limit("paxos.proposed-page-count", 256, 1, 2);
  private static final int PAGE_BYTES = 256 << 10;

  private final Store store;
  private final Bytes prefix;
  private final long origin;
  private final TreeMap<Dot, ProposedDot> given = new TreeMap<>();

  /// A proposed dot with its key, and the timestamp of one of its proposals.
  public record ProposedDot(Bytes encodedKey, Version version) {}

  /// Creates an empty record of one replica's proposed dots.
  ///
  /// @param origin the origin that the catalog assigned to this replica
  public ProposedDots(Store store, PartitionDescriptor descriptor, long origin) {
    this.store = store;
    this.prefix = StoreKeys.state(descriptor, "given");
    this.origin = origin;
  }

  /// Records the dot of a Paxos proposal that the acceptor has applied, if this replica assigned
  /// that dot. If the frontier already has the dot, [#save] removes it again.
  public void proposed(PaxosMessage.Accept accept, Store.Batch batch) {
    if (PaxosRecord.proposal(accept.proposal())
            instanceof LeaderlessLogRecord.ReplicatedWrite(Write write)
        && ReplicaOrigins.owner(write.dot().origin()) == origin) {
      Version version = write.sibling().version();
      given.put(write.dot(), new ProposedDot(write.encodedKey(), version));
      ByteWriter out = new ByteWriter(Version.SIZE + write.encodedKey().length());
      version.write(out);
      batch.put(keyOf(write.dot()), out.raw(write.encodedKey()).take());
    }
  }

  private Bytes keyOf(Dot dot) {
    ByteWriter key = new ByteWriter(40).raw(prefix).i64(dot.sequence());
    return (dot.origin() == origin ? key : key.i64(dot.origin())).take();
  }

  /// Stops tracking the dots that `seen` covers, and deletes their records in the batch.
  public void save(Frontier seen, Store.Batch batch) {
    Iterator<Dot> dots = given.keySet().iterator();
    while (dots.hasNext()) {
      Dot dot = dots.next();
      if (seen.covers(dot)) {
        dots.remove();
        batch.delete(keyOf(dot));
      }
    }
  }

  /// Returns the proposed dots that are not in the replica's frontier yet.
  public Frontier dots() {
    return given.keySet().stream().map(Frontier::of).reduce(Frontier.EMPTY, Frontier::join);
  }

  public List<ProposedDot> all() {
    return new ArrayList<>(given.values());
  }

  public void load(Runnable done) {
    given.clear();
    load(prefix, done);
  }

  private void load(Bytes from, Runnable done) {
    store.scan(
        new Store.Range(from, prefix.prefixEnd(), PAGE_COUNT.getInt(), PAGE_BYTES),
        page -> {
          page.entries().forEach(entry -> put(entry.value()));
          if (page.next() == null) {
            done.run();
          } else {
            load(page.next(), done);
          }
        });
  }

  private void put(Bytes found) {
    ByteReader in = new ByteReader(found);
    try {
      Version version = Version.read(in);
      Bytes encodedKey = found.slice(Version.SIZE, found.length());
      given.put(version.dot(), new ProposedDot(encodedKey, version));
    } catch (MalformedException e) {
      throw new IllegalStateException("a dot that was given to a proposal cannot be read", e);
    }
  }
}
