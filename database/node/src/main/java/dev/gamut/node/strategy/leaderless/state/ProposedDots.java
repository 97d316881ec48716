package dev.gamut.node.strategy.leaderless.state;

import dev.gamut.base.Buggify.Limit;
import dev.gamut.base.ByteReader;
import dev.gamut.base.ByteWriter;
import dev.gamut.base.Bytes;
import dev.gamut.base.Dot;
import dev.gamut.base.Frontier;
import dev.gamut.base.MalformedException;
import dev.gamut.base.Version;
import dev.gamut.model.Origins;
import dev.gamut.model.PartitionDescriptor;
import dev.gamut.node.statemachine.StoreKeys;
import dev.gamut.replication.leaderless.message.LogRecord;
import dev.gamut.replication.leaderless.message.Write;
import dev.gamut.replication.paxos.PaxosMessage;
import dev.gamut.storage.Store;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.TreeMap;

/// Dots that a replica gave to proposals and has not seen yet, decided or not. It must give none of
/// them again, and after a restart find out what became of each, because dots behind them wait for
/// that. They lie in the store from when the proposal is applied, so that the log need not be kept
/// for them: a decision may take as long as a majority is away.
///
/// One record a dot, `version 24 bytes · place`, under the dot's sequence and, if it is derived,
/// its origin.
public final class ProposedDots {
  private static final Limit PAGE_COUNT = new Limit("paxos.proposed-page-count", 256, 1, 2);
  private static final int PAGE_BYTES = 256 << 10;

  private final Store store;
  private final Bytes prefix;
  private final long origin;
  private final TreeMap<Dot, Given> given = new TreeMap<>();

  /// A dot with a stamp of one of its proposals.
  public record Given(Bytes encodedKey, Version version) {}

  /// @param origin of this replica's dots
  public ProposedDots(Store store, PartitionDescriptor descriptor, long origin) {
    this.store = store;
    this.prefix = StoreKeys.state(descriptor, "given");
    this.origin = origin;
  }

  /// Takes note of the dot of a proposal that is applied, if this replica gave it; seen or not,
  /// until [#save].
  public void proposed(PaxosMessage.Accept accept, Store.Batch batch) {
    if (PaxosRecord.proposal(accept.proposal()) instanceof LogRecord.ReplicatedWrite(Write write)
        && Origins.owner(write.dot().origin()) == origin) {
      Version version = write.sibling().version();
      given.put(write.dot(), new Given(write.encodedKey(), version));
      ByteWriter out = new ByteWriter(Version.SIZE + write.encodedKey().length());
      version.write(out);
      batch.put(keyOf(write.dot()), out.raw(write.encodedKey()).take());
    }
  }

  private Bytes keyOf(Dot dot) {
    ByteWriter key = new ByteWriter(40).raw(prefix).i64(dot.sequence());
    return (dot.origin() == origin ? key : key.i64(dot.origin())).take();
  }

  /// Forgets the dots that are seen.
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

  /// Returns the dots that are not seen yet.
  public Frontier dots() {
    return given.keySet().stream().map(Frontier::of).reduce(Frontier.EMPTY, Frontier::join);
  }

  public List<Given> all() {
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
      given.put(version.dot(), new Given(encodedKey, version));
    } catch (MalformedException e) {
      throw new IllegalStateException("a dot that was given to a proposal cannot be read", e);
    }
  }
}
