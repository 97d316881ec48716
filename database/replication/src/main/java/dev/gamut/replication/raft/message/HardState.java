package dev.gamut.replication.raft.message;

import dev.gamut.base.ByteReader;
import dev.gamut.base.ByteWriter;
import dev.gamut.base.Invariant;
import dev.gamut.base.MalformedException;
import dev.gamut.base.NodeId;
import org.jspecify.annotations.Nullable;

/// The durable state of a replica (Raft figure 3.1), and its commit index. The stored commit index
/// may lag, because a restarted replica learns the current one from the leader.
///
/// Format 1: `term varint · vote varint (0 for none) · commit varint`. If the membership has
/// changed, the caller stores the member lists separately, so other groups need no extra bytes.
///
/// @param members null while the group has its initial membership
/// @param promisesLease whether a promise of a lease may be in force; also stored by the caller
public record HardState(
    long term,
    @Nullable NodeId vote,
    long commit,
    @Nullable RaftMemberLists members,
    boolean promisesLease) {
  public static final HardState INITIAL = new HardState(0, null, 0);

  /// Creates the state of a replica whose group has never changed its membership.
  public HardState(long term, @Nullable NodeId vote, long commit) {
    this(term, vote, commit, null, false);
  }

  public HardState {
    Invariant.require(term >= 0 && commit >= 0, "term %d, commit %d", term, commit);
  }

  /// Returns whether the state includes a membership change that is not known to be committed.
  public boolean hasPendingMembers() {
    return members != null && members.pending() != null;
  }

  public HardState withMembers(@Nullable RaftMemberLists lists) {
    return new HardState(term, vote, commit, lists, promisesLease);
  }

  public HardState withLeasePromise(boolean isPromised) {
    return new HardState(term, vote, commit, members, isPromised);
  }

  public HardState withCommit(long index) {
    return new HardState(term, vote, index, members, promisesLease);
  }

  /// Returns this state in another term, without a vote.
  public HardState inTerm(long next) {
    return new HardState(next, null, commit, members, promisesLease);
  }

  /// Serializes the term, vote and commit index, but not the member lists.
  public void write(ByteWriter out) {
    out.varint(term).varint(vote == null ? 0 : vote.value()).varint(commit);
  }

  public static HardState read(ByteReader in) throws MalformedException {
    long term = in.varint();
    long vote = in.varint();
    long commit = in.varint();
    if (term < 0 || vote < 0 || vote > Integer.MAX_VALUE || commit < 0) {
      throw new MalformedException("term " + term + ", vote " + vote + ", commit " + commit);
    }
    return new HardState(term, vote == 0 ? null : new NodeId((int) vote), commit);
  }
}
