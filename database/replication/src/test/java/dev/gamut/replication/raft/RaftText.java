package dev.gamut.replication.raft;

import dev.gamut.base.HybridTime;
import dev.gamut.base.NodeId;
import dev.gamut.base.Text;
import dev.gamut.replication.raft.log.Entry;
import dev.gamut.replication.raft.message.HardState;
import dev.gamut.replication.raft.message.Membership;
import dev.gamut.replication.raft.message.RaftEffect;
import dev.gamut.replication.raft.message.RaftMemberLists;
import dev.gamut.replication.raft.message.RaftMessage;
import dev.gamut.replication.raft.message.RaftMessage.Electorate;
import java.util.List;
import java.util.StringJoiner;
import org.jspecify.annotations.Nullable;

/// Messages, effects and replicas as short lines for stories.
public final class RaftText {
  private RaftText() {}

  public static String of(RaftMessage message) {
    return message.getClass().getSimpleName() + " t" + message.term() + fields(message);
  }

  private static String fields(RaftMessage message) {
    return switch (message) {
      case RaftMessage.PreVote m ->
          " last=" + place(m.lastIndex(), m.lastTerm()) + electorate(m.electorate());
      case RaftMessage.PreVoteResponse m -> m.granted() ? " granted" : " refused";
      case RaftMessage.RequestVote m ->
          " last="
              + place(m.lastIndex(), m.lastTerm())
              + (m.transfer() ? " transfer" : "")
              + electorate(m.electorate());
      case RaftMessage.RequestVoteResponse m -> m.granted() ? " granted" : " refused";
      case RaftMessage.AppendEntries m ->
          " prev="
              + place(m.prevIndex(), m.prevTerm())
              + " commit="
              + m.commit()
              + round(m.round())
              + closed(m.closedTime())
              + " "
              + entries(m.entries());
      case RaftMessage.AppendEntriesAccepted m -> " match=" + m.matchIndex() + round(m.round());
      case RaftMessage.AppendEntriesRejected m ->
          " prev="
              + m.prevIndex()
              + " hint="
              + place(m.hintIndex(), m.hintTerm())
              + (m.needsSnapshot() ? " needs-snapshot" : "")
              + round(m.round());
      case RaftMessage.Heartbeat m ->
          " commit="
              + m.commit()
              + round(m.round())
              + closed(m.closedTime())
              + (m.firstRetained() == 0 ? "" : " retain=" + m.firstRetained());
      case RaftMessage.HeartbeatResponse m ->
          round(m.round()) + " received=" + m.receivedIndex() + " match=" + m.matchIndex();
      case RaftMessage.InstallSnapshot m -> chunk(m);
      case RaftMessage.InstallSnapshotResponse m ->
          " #" + m.snapshotId() + " next=" + m.nextChunk();
      case RaftMessage.SnapshotDeferred m ->
          " #" + m.snapshotId() + " wait=" + m.waitNanos() / 1_000_000;
      case RaftMessage.LeaseRequest m -> " start=" + m.startNanos() / 1_000_000;
      case RaftMessage.LeaseGrant m -> " start=" + m.startNanos() / 1_000_000;
      case RaftMessage.TimeoutNow _, RaftMessage.Recovery _ -> "";
      case RaftMessage.RecoveryResponse m ->
          (m.behind() ? " behind" : "")
              + (m.blank() ? " blank" : "")
              + (m.leads() ? " leads commit=" + m.commit() : "")
              + (m.members() == null ? "" : " " + listed(m.members()));
      case RaftMessage.NonVotingResponse(RaftMessage.FollowerResponse answer) -> " " + of(answer);
      case RaftMessage.RelayedSnapshot m -> chunk(m.chunk());
      case RaftMessage.CommitRequest m -> " commit=" + m.commit();
      case RaftMessage.CommitResponse m -> " " + entries(m.entries());
      case RaftMessage.LostTail m -> " " + entries(m.entries());
      case RaftMessage.LostTailTaken m -> " up-to=" + place(m.index(), m.indexTerm());
    };
  }

  private static String chunk(RaftMessage.InstallSnapshot m) {
    return " #"
        + m.snapshotId()
        + " up-to="
        + place(m.point().index(), m.point().term())
        + " chunk="
        + m.chunk()
        + (m.last() ? " last" : "")
        + (m.members() == null ? "" : " " + listed(m.members()));
  }

  public static String of(RaftEffect effect) {
    return switch (effect) {
      case RaftEffect.Persist e ->
          "persist #" + e.sequence() + state(e.state()) + suffix(e.entries());
      case RaftEffect.Send e -> "-> " + e.to() + " " + of(e.message());
      case RaftEffect.SendOncePersisted e -> "=> " + e.to() + " " + of(e.message());
      case RaftEffect.Apply e -> "apply " + entries(e.entries());
      case RaftEffect.LoadEntries e -> "load " + e.from() + ".." + (e.toExclusive() - 1);
      case RaftEffect.ProposalAppended e ->
          "proposal " + e.id() + " appended at " + place(e.index(), e.term());
      case RaftEffect.ProposalRefused e ->
          "proposal " + e.id() + " refused: " + e.reason() + leader(e.leader());
      case RaftEffect.ChangeRefused e ->
          e.node() + " does not become " + e.role() + ": " + e.reason();
      case RaftEffect.ReadReady e -> "read " + e.id() + " ready at " + e.index();
      case RaftEffect.ReadRefused e -> "read " + e.id() + " refused" + leader(e.leader());
      case RaftEffect.SetTimer e -> "timer " + e.timer() + " at " + e.atNanos() / 1_000_000 + "ms";
      case RaftEffect.RoleChanged e -> "is " + e.role() + " t" + e.term() + leader(e.leader());
      case RaftEffect.CaughtUp _ -> "has caught up";
      case RaftEffect.ReadSnapshotChunk e ->
          "read snapshot #" + e.snapshotId() + " for " + e.to() + " chunk " + e.chunk();
      case RaftEffect.CloseSnapshot e -> "close snapshot #" + e.snapshotId() + " for " + e.to();
      case RaftEffect.InstallChunk e ->
          "install #"
              + e.snapshotId()
              + " up-to="
              + place(e.point().index(), e.point().term())
              + " chunk "
              + e.chunk()
              + (e.last() ? " last" : "");
    };
  }

  static String of(TestReplica replica) {
    if (!replica.isUp()) {
      return replica.id + " down";
    }
    Raft raft = replica.raft();
    String leader = raft.leader() == null ? "-" : String.valueOf(raft.leader());
    return Text.format(
        "%s %s t%d leader=%s log=%d..%d durable=%d commit=%d applied=%d%s %s",
        replica.id,
        raft.role(),
        raft.term(),
        leader,
        raft.firstIndex(),
        raft.lastIndex(),
        raft.durableIndex(),
        raft.commitIndex(),
        raft.appliedIndex(),
        raft.isInstalling() ? " installing" : replica.behind ? " behind" : "",
        entries(replica.view));
  }

  static String entries(List<Entry> entries) {
    StringBuilder text = new StringBuilder("[");
    for (Entry entry : entries) {
      text.append(text.length() > 1 ? " " : "").append(place(entry.index(), entry.term()));
      if (entry.kind() == Entry.Kind.COMMAND) {
        text.append(':').append(entry.payload());
      } else if (entry.kind() == Entry.Kind.MEMBERS) {
        text.append(':').append(members(RaftMemberLists.Listed.of(entry).members()));
      }
    }
    return text.append(']').toString();
  }

  /// `{n1 n2 + n3}`: two voters and a learner.
  static String members(Membership members) {
    StringJoiner text = new StringJoiner(" ", "{", "}");
    members.voters().forEach(voter -> text.add(voter.toString()));
    if (!members.learners().isEmpty()) {
      text.add("+");
      members.learners().forEach(learner -> text.add(learner.toString()));
    }
    return text.toString();
  }

  private static String listed(RaftMemberLists.Listed list) {
    return place(list.index(), list.term()) + ":" + members(list.members());
  }

  static String lists(@Nullable RaftMemberLists lists) {
    if (lists == null) {
      return "";
    }
    RaftMemberLists.Listed pending = lists.pending();
    return " members="
        + listed(lists.committed())
        + (pending == null ? "" : " pending=" + listed(pending));
  }

  private static String electorate(Electorate electorate) {
    return electorate == Electorate.UNCHANGED ? "" : " electorate=" + electorate;
  }

  static String place(long index, long term) {
    return index + "/" + term;
  }

  private static String suffix(List<Entry> entries) {
    return entries.isEmpty() ? "" : " " + entries(entries);
  }

  private static String state(@Nullable HardState state) {
    return state == null
        ? ""
        : " t"
            + state.term()
            + " vote="
            + vote(state.vote())
            + " commit="
            + state.commit()
            + lists(state.members());
  }

  private static String vote(@Nullable NodeId vote) {
    return vote == null ? "-" : vote.toString();
  }

  private static String round(long round) {
    return round == 0 ? "" : " round=" + round;
  }

  private static String closed(HybridTime time) {
    return time.equals(HybridTime.ZERO) ? "" : " closed=" + time.millis();
  }

  private static String leader(@Nullable NodeId leader) {
    return leader == null ? "" : " leader=" + leader;
  }
}
