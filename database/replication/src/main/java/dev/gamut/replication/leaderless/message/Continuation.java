package dev.gamut.replication.leaderless.message;

import dev.gamut.base.Bytes;
import dev.gamut.base.Dot;
import dev.gamut.base.HybridTime;
import dev.gamut.base.NodeId;
import dev.gamut.base.Version;
import dev.gamut.model.WriteName;
import org.jspecify.annotations.Nullable;

/// Why something was logged or read: comes back with the answer, so that nothing has to be looked
/// up.
public sealed interface Continuation {
  /// A caller's write, and the dot that it was given.
  ///
  /// @param found the version to acknowledge if this write only marks an earlier attempt; else none
  record Write(
      long call,
      Bytes encodedKey,
      WriteName name,
      Dot dot,
      int quorum,
      long deadlineNanos,
      Version found)
      implements Continuation {
    public Write(LeaderlessEvent.Put put, Dot dot) {
      this(
          put.call(),
          put.encodedKey(),
          put.name(),
          dot,
          put.quorum(),
          put.deadlineNanos(),
          Version.NONE);
    }
  }

  /// A caller's read, by the id it has here.
  record Read(long id) implements Continuation {}

  /// A write of what an atomic read of this replica found elsewhere, by the id it has here.
  record WrittenBack(long id) implements Continuation {}

  /// Another replica's [LeaderlessMessage.WriteRequest] or [LeaderlessMessage.Repair].
  record Stored(NodeId from, long id) implements Continuation {}

  /// Another replica's [LeaderlessMessage.DigestRequest].
  record Dots(NodeId from, long id) implements Continuation {}

  /// Another replica's [LeaderlessMessage.ItemRequest].
  record WholeItem(NodeId from, long id) implements Continuation {}

  /// Another replica's [LeaderlessMessage.Fetch].
  record Missed(NodeId from, long id) implements Continuation {}

  /// The lower bound that a handoff node states of its later stamps.
  record Floor(HybridTime time) implements Continuation {}

  /// Another replica's [LeaderlessMessage.FullSyncRequest].
  record Walk(NodeId to, long id) implements Continuation {}

  /// Records that this replica was handed on a walk, and where that goes on; null at the end.
  record Walked(long id, @Nullable Bytes next) implements Continuation {}

  /// A page of the scan for unlisted dots, and where the scan continues; null at the end.
  record Listed(@Nullable Bytes next) implements Continuation {}

  /// Two dots of one operation: is one superseded?
  record Twins(long id) implements Continuation {}

  /// Why keys are read.
  sealed interface OfKeys extends Continuation {}

  /// Another replica's [LeaderlessMessage.KeyHashesRequest].
  record Keys(NodeId to, long id) implements OfKeys {}

  /// The keys of this replica in the buckets that it compares.
  record OwnKeys(long id) implements OfKeys {}

  /// A second look at what another replica should hold.
  record Suspect(long id) implements Continuation {}

  /// Records that this replica fetched.
  record Fetched(long id) implements Continuation {}

  /// A write of what a read of this replica found elsewhere, or one that tidies it: nobody waits
  /// for it.
  record Housekeeping() implements Continuation {}
}
