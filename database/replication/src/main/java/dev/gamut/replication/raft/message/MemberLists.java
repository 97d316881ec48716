package dev.gamut.replication.raft.message;

import dev.gamut.base.ByteReader;
import dev.gamut.base.ByteWriter;
import dev.gamut.base.Invariant;
import dev.gamut.base.MalformedException;
import dev.gamut.replication.raft.log.Entry;
import org.jspecify.annotations.Nullable;

/// The lists of members that a replica has to know. The latest list in its log is in force from the
/// moment it is appended (Raft §4.1); until that one is committed it may be truncated, and the one
/// before is in force again. That one is committed: a leader appends no other list sooner.
///
/// As bytes: the committed list, then 1 and the pending one, or 0. Each is `index varint · term
/// varint · members`.
///
/// @param committed may be of a snapshot, and then beyond the end of this log
/// @param pending the latest list of the log while it is not known to be committed
public record MemberLists(Listed committed, @Nullable Listed pending) {
  /// A list of members and the entry that it is in. The list that a group began with is in none:
  /// its index and term are 0.
  public record Listed(long index, long term, Membership members) {
    /// The list of members in an entry.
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

  public MemberLists {
    long latest = pending == null ? Long.MAX_VALUE : pending.index();
    Invariant.require(
        latest > committed.index(), "members at %d after %d", latest, committed.index());
  }

  /// Of a group whose members never changed.
  public static MemberLists first(Membership members) {
    return new MemberLists(new Listed(0, 0, members), null);
  }

  public Listed latest() {
    return pending == null ? committed : pending;
  }

  public boolean haveChanged() {
    return latest().index() > 0;
  }

  /// The list that others are told: the committed list, or null if that is the one that the group
  /// began with.
  public @Nullable Listed told() {
    return committed.index() == 0 ? null : committed;
  }

  /// A list was appended to the log. One that a snapshot had told of is known.
  public MemberLists append(Listed next) {
    return next.index() <= committed.index() ? this : new MemberLists(latest(), next);
  }

  public MemberLists truncateFrom(long index) {
    return pending == null || pending.index() < index ? this : new MemberLists(committed, null);
  }

  public MemberLists commit(long index) {
    return pending == null || pending.index() > index ? this : new MemberLists(pending, null);
  }

  /// Others tell of a list that is committed, see [#told].
  public MemberLists learn(@Nullable Listed known) {
    if (known == null || known.index() <= committed.index()) {
      return this;
    }
    boolean later = pending != null && pending.index() > known.index();
    return new MemberLists(known, later ? pending : null);
  }

  public void write(ByteWriter out) {
    committed.write(out);
    out.optional(pending, list -> list.write(out));
  }

  public static MemberLists read(ByteReader in) throws MalformedException {
    Listed committed = Listed.read(in);
    Listed pending = in.bool() ? Listed.read(in) : null;
    if (pending != null && pending.index() <= committed.index()) {
      throw new MalformedException("members at index " + pending.index() + " are older");
    }
    return new MemberLists(committed, pending);
  }
}
