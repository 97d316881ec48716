package dev.gamut.client;

import static dev.gamut.base.Invariant.requireGiven;

import dev.gamut.base.Bytes;
import dev.gamut.base.Dot;
import dev.gamut.base.Frontier;
import dev.gamut.base.PartitionId;
import dev.gamut.client.core.SessionMarks;
import dev.gamut.client.core.SessionTables;
import dev.gamut.client.core.SessionView;
import dev.gamut.model.Receipt;
import dev.gamut.model.SessionToken;
import dev.gamut.model.TableId;
import dev.gamut.model.WriteName;
import dev.gamut.model.internal.CausalPast;
import java.util.Map;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Supplier;

/// A group of related calls, such as those of one user, with read-your-writes and monotonic reads.
/// Both guarantees apply across all tables, whichever replica responds. Thread-safe.
///
/// ```java
/// Session session = gamut.session();
/// session.table("carts").put("alice", "3 apples");
/// session.table("carts").get("alice");          // from any replica that has the write
/// String token = session.token();               // for gamut.session(token) elsewhere
/// ```
///
/// Reads that specify no consistency level use [dev.gamut.model.Level#session]. If no replica can
/// serve such a read before its deadline, it throws a [GamutException.UnavailableException].
public final class Session {
  private final Gamut gamut;
  private final ReentrantLock lock = new ReentrantLock();
  private final SessionMarks marks;
  private final SessionView view = new View();

  Session(Gamut gamut, SessionToken token) {
    this.gamut = gamut;
    this.marks = new SessionMarks(token);
  }

  /// Returns a handle for the named table whose calls belong to this session.
  public Table table(String name) {
    return gamut.table(requireGiven(name, "name")).in(this);
  }

  /// Returns a token that identifies the writes that this session has observed. Pass it to
  /// [Gamut#session(String)] to resume the session, in this process or another. The token is
  /// shorter than 1 kB and is suitable for an HTTP header.
  public String token() {
    lock.lock();
    try {
      return marks.token().text();
    } finally {
      lock.unlock();
    }
  }

  SessionView view() {
    return view;
  }

  private final class View implements SessionView {
    @Override
    public void enter(long instance) {
      update(() -> marks.enter(instance));
    }

    @Override
    public void sawTable(dev.gamut.model.Table table) {
      update(() -> marks.sawTable(table));
    }

    @Override
    public SessionTables tables() {
      return locked(marks::tables);
    }

    @Override
    public void track(PartitionId partition) {
      update(() -> marks.track(partition));
    }

    @Override
    public void dependOn(long origin) {
      update(() -> marks.dependOn(origin));
    }

    @Override
    public boolean dependsOn(long origin) {
      return locked(() -> marks.dependsOn(origin));
    }

    @Override
    public CausalPast causalPast() {
      return locked(marks::causalPast);
    }

    @Override
    public void updateCausalPast(CausalPast removed, CausalPast added) {
      update(() -> marks.updateCausalPast(removed, added));
    }

    @Override
    public Frontier gaps() {
      return locked(marks::gaps);
    }

    @Override
    public void sawGaps(Receipt receipt, Frontier unseen) {
      update(() -> marks.sawGaps(receipt, unseen));
    }

    @Override
    public Frontier putsOf(TableId table, Bytes encodedKey) {
      return locked(() -> marks.putsOf(table, encodedKey));
    }

    @Override
    public void sawPut(TableId table, Bytes encodedKey, WriteName name) {
      update(() -> marks.sawPut(table, encodedKey, name));
    }

    @Override
    public Bytes needOf(PartitionId partition) {
      return locked(() -> marks.needOf(partition));
    }

    @Override
    public PartitionId latest() {
      return locked(marks::latest);
    }

    @Override
    public boolean hasTransacted() {
      return locked(marks::hasTransacted);
    }

    @Override
    public void saw(Receipt receipt) {
      update(() -> marks.saw(receipt));
    }

    @Override
    public void sawTransaction(PartitionId home, Dot decided, Map<PartitionId, Long> origins) {
      update(() -> marks.sawTransaction(home, decided, origins));
    }
  }

  private void update(Runnable change) {
    lock.lock();
    try {
      change.run();
    } finally {
      lock.unlock();
    }
  }

  private <T> T locked(Supplier<T> read) {
    lock.lock();
    try {
      return read.get();
    } finally {
      lock.unlock();
    }
  }

  @Override
  public String toString() {
    return "session " + token();
  }
}
