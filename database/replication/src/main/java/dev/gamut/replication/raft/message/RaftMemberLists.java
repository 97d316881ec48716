package dev.gamut.replication.raft.message;

import dev.gamut.base.ByteReader;
import dev.gamut.base.ByteWriter;
import dev.gamut.base.Invariant;
import dev.gamut.base.MalformedException;
import dev.gamut.replication.raft.log.Entry;
import org.jspecify.annotations.Nullable;

/// A replica's committed membership, and the pending change to it, if any. The latest list in the
/// log takes effect as soon as it is appended (Raft §4.1). If it is truncated before it is
/// committed, the previous list applies again. That list is always committed, because a leader
/// appends a new list only after committing the previous one.
///
/// As bytes: the committed list, then 1 and the pending one, or 0. Each is `index varint · term
/// varint · members`.
///
/// @param committed may come from a snapshot, and then have an index beyond the end of the local
///   log
/// @param pending the latest list of the log while it is not known to be committed
public record RaftMemberLists(Listed committed, @Nullable Listed pending) {
  /// A membership, with the index and term of the log entry that contains it. Both are 0 for a
  /// group's initial membership, which is in no entry.
  public record Listed(long index, long term, Membership members) {
    /// Decodes the membership in a log entry.
    public static Listed of(Entry entry) {
      try {
        return new Listed(entry.index(), entry.term(), Membership.decode(entry.payload()));
      } catch (MalformedException e) {
        throw new IllegalStateException("entry " + entry.index() + " cannot be read", e);
      }
    }

    void write(ByteWriter out) {
      members.write(out.varint(index).varint(term));
    }

    static Listed read(ByteReader in) throws MalformedException {
      long index = in.varint();
      long term = in.varint();
      if (index < 0 || term < 0) {
        throw new MalformedException("members at index " + index + " of term " + term);
      }
      return new Listed(index, term, Membership.read(in));
    }
  }

  public RaftMemberLists {
    long latest = pending == null ? Long.MAX_VALUE : pending.index();
    Invariant.require(
        latest > committed.index(), "members at %d after %d", latest, committed.index());
  }

  /// Returns the lists of a group that still has its initial membership.
  public static RaftMemberLists first(Membership members) {
    return new RaftMemberLists(new Listed(0, 0, members), null);
  }

  public Listed latest() {
    return pending == null ? committed : pending;
  }

  public boolean haveChanged() {
    return latest().index() > 0;
  }

  /// Returns the list to send to other replicas: the committed one, or null if that is still the
  /// group's initial membership.
  public @Nullable Listed told() {
    return committed.index() == 0 ? null : committed;
  }

  /// Returns the lists after a membership entry is appended to the log. An entry at or before the
  /// committed list, which a snapshot may have supplied, changes nothing.
  public RaftMemberLists append(Listed next) {
    return next.index() <= committed.index() ? this : new RaftMemberLists(latest(), next);
  }

  public RaftMemberLists truncateFrom(long index) {
    return pending == null || pending.index() < index ? this : new RaftMemberLists(committed, null);
  }

  public RaftMemberLists commit(long index) {
    return pending == null || pending.index() > index ? this : new RaftMemberLists(pending, null);
  }

  /// Returns the lists after adopting another replica's committed list, if it is newer; see
  /// [#told].
  public RaftMemberLists learn(@Nullable Listed known) {
    if (known == null || known.index() <= committed.index()) {
      return this;
    }
    boolean later = pending != null && pending.index() > known.index();
    return new RaftMemberLists(known, later ? pending : null);
  }

  public void write(ByteWriter out) {
    committed.write(out);
    out.optional(pending, list -> list.write(out));
  }

  public static RaftMemberLists read(ByteReader in) throws MalformedException {
    Listed committed = Listed.read(in);
    Listed pending = in.bool() ? Listed.read(in) : null;
    if (pending != null && pending.index() <= committed.index()) {
      throw new MalformedException("members at index " + pending.index() + " are older");
    }
    return new RaftMemberLists(committed, pending);
  }
}
