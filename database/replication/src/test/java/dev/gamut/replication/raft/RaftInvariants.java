package dev.gamut.replication.raft;

import com.google.errorprone.annotations.FormatMethod;
import dev.gamut.base.Bytes;
import dev.gamut.base.HybridTime;
import dev.gamut.base.NodeId;
import dev.gamut.base.Text;
import dev.gamut.replication.raft.log.Entry;
import dev.gamut.replication.raft.message.HardState;
import dev.gamut.replication.raft.message.Membership;
import dev.gamut.replication.raft.message.RaftEffect;
import dev.gamut.replication.raft.message.RaftMemberLists;
import dev.gamut.replication.raft.message.RaftMessage;
import dev.gamut.replication.raft.message.RaftRole;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// The properties of Raft (figure 3.2 of the dissertation) and of this one's contract with its
/// node, checked after every effect and step of every replica, each at the cost of what is new.
final class RaftInvariants {
  /// Thrown when a property does not hold.
  static final class Broken extends AssertionError {
    private static final long serialVersionUID = 1;

    Broken(String message) {
      super(message);
    }
  }

  private interface Property {
    default void emitted(TestReplica replica, RaftEffect effect) {}

    default void stepped(TestReplica replica) {}
  }

  /// What was ever committed by anybody, from index 1 on.
  private final List<Entry> committed = new ArrayList<>();

  /// The term in which each entry was committed, which can be later than the entry's own.
  private final List<Long> commitTerms = new ArrayList<>();

  private final ReadsSeeWhatWasAcknowledged reads = new ReadsSeeWhatWasAcknowledged();
  private final List<Property> properties;

  /// The members at the beginning.
  private final Membership first;

  private final Map<NodeId, TestReplica> replicas = new HashMap<>();

  RaftInvariants(Membership first, List<TestReplica> all) {
    this.first = first;
    all.forEach(replica -> replicas.put(replica.id, replica));
    properties =
        List.of(
            new ElectionSafety(),
            new LogMatching(),
            new LeaderCompleteness(),
            new CommittedIsDurable(),
            new MajorityOfOwnList(),
            new MembersChangeOneByOne(),
            new RemovalFollowsCommittedEntries(),
            new StateMachineSafety(),
            reads);
  }

  int committedCount() {
    return committed.size();
  }

  int memberChanges() {
    return (int) committed.stream().filter(entry -> entry.kind() == Entry.Kind.MEMBERS).count();
  }

  /// The latest list of members that anybody committed.
  RaftMemberLists.Listed committedMembers() {
    return committedBefore(committed.size() + 1L);
  }

  private RaftMemberLists.Listed committedBefore(long index) {
    RaftMemberLists.Listed latest = latestBefore(committed, index);
    return latest == null ? new RaftMemberLists.Listed(0, 0, first) : latest;
  }

  /// The latest list before an index of a log, which may begin behind a snapshot.
  private RaftMemberLists.Listed membersBefore(TestReplica replica, long index) {
    RaftMemberLists.Listed latest = latestBefore(replica.view, index);
    return latest == null ? committedBefore(Math.min(index, replica.base.index() + 1)) : latest;
  }

  private static RaftMemberLists.@Nullable Listed latestBefore(List<Entry> log, long index) {
    for (int i = log.size() - 1; i >= 0; i--) {
      Entry entry = log.get(i);
      if (entry.index() < index && entry.kind() == Entry.Kind.MEMBERS) {
        return RaftMemberLists.Listed.of(entry);
      }
    }
    return null;
  }

  void emitted(TestReplica replica, RaftEffect effect) {
    for (Property property : properties) {
      property.emitted(replica, effect);
    }
  }

  void stepped(TestReplica replica) {
    for (Property property : properties) {
      property.stepped(replica);
    }
  }

  void readRequested(TestReplica replica, long id) {
    reads.requested(replica, id);
  }

  int readsServed() {
    return reads.served;
  }

  @FormatMethod
  private static void hold(boolean condition, String message, Object... arguments) {
    if (!condition) {
      throw new Broken(Text.format(message, arguments));
    }
  }

  private static @Nullable Entry entryAt(List<Entry> log, long index) {
    if (log.isEmpty()) {
      return null;
    }
    long position = index - log.getFirst().index();
    return position < 0 || position >= log.size() ? null : log.get((int) position);
  }

  /// At most one leader a term (Raft §3.4).
  private static final class ElectionSafety implements Property {
    private final Map<Long, NodeId> leaders = new HashMap<>();

    @Override
    public void emitted(TestReplica replica, RaftEffect effect) {
      if (effect instanceof RaftEffect.RoleChanged(RaftRole role, long term, NodeId _)
          && role == RaftRole.LEADER) {
        NodeId before = leaders.put(term, replica.id);
        hold(before == null, "election safety: %s and %s lead t%s", before, replica.id, term);
      }
    }
  }

  /// Entries with the same index and term are the same, and so are all before them (Raft §3.5); and
  /// the time of entries rises.
  private static final class LogMatching implements Property {
    private record Place(long index, long term) {}

    private record Content(Bytes payload, HybridTime time, long termBefore) {}

    private final Map<Place, Content> contents = new HashMap<>();

    @Override
    public void emitted(TestReplica replica, RaftEffect effect) {
      if (!(effect instanceof RaftEffect.Persist(long _, HardState _, List<Entry> entries))) {
        return;
      }
      for (int i = 0; i < entries.size(); i++) {
        Entry entry = entries.get(i);
        Entry before = i > 0 ? entries.get(i - 1) : entryAt(replica.view, entry.index() - 1);
        long termBefore = before == null ? replica.base.term() : before.term();
        HybridTime timeBefore = before == null ? replica.base.time() : before.time();
        hold(
            timeBefore.compareTo(entry.time()) < 0,
            "log matching: time %s after %s at %s",
            entry.time(),
            timeBefore,
            entry.index());
        Content content = new Content(entry.payload(), entry.time(), termBefore);
        Place place = new Place(entry.index(), entry.term());
        Content known = contents.putIfAbsent(place, content);
        hold(
            known == null || known.equals(content),
            "log matching: %s is %s at %s and was %s",
            place,
            content,
            replica.id,
            known);
      }
    }
  }

  /// A leader has every entry committed in earlier terms (Raft §3.6.3).
  private final class LeaderCompleteness implements Property {
    @Override
    public void emitted(TestReplica replica, RaftEffect effect) {
      if (effect instanceof RaftEffect.RoleChanged(RaftRole role, long term, NodeId _)
          && role == RaftRole.LEADER) {
        for (int i = committed.size(); i > replica.base.index(); i--) {
          Entry entry = committed.get(i - 1);
          if (commitTerms.get(i - 1) <= term) {
            Entry own = entryAt(replica.view, i);
            hold(
                own != null && own.term() == entry.term(),
                "leader completeness: %s leads t%s without %s/%s",
                replica.id,
                term,
                i,
                entry.term());
            return;
          }
        }
      }
    }
  }

  /// What is committed is in the journals of a majority (rule 5 of the design).
  private final class CommittedIsDurable implements Property {
    @Override
    public void stepped(TestReplica replica) {
      long commit = replica.raft().commitIndex();
      while (committed.size() < commit) {
        long index = committed.size() + 1L;
        Entry entry = entryAt(replica.view, index);
        if (entry == null) {
          throw new Broken(replica.id + " committed " + index + ", which nobody had");
        }
        committed.add(entry);
        commitTerms.add(replica.raft().term());
        Membership members = replica.raft().members().latest().members();
        long copies =
            members.voters().stream().map(replicas::get).filter(node -> has(node, entry)).count();
        hold(
            isQuorum(members, node -> has(Objects.requireNonNull(replicas.get(node)), entry)),
            "%s committed %s/%s with %s durable copies",
            replica.id,
            index,
            entry.term(),
            copies);
      }
    }

    private static boolean has(TestReplica voter, Entry entry) {
      Long lost = voter.lost.get(entry.index());
      if (lost != null && lost == entry.term()) {
        return true;
      }
      Entry own = entryAt(voter.durable, entry.index());
      return own == null ? voter.applied.size() >= entry.index() : own.term() == entry.term();
    }
  }

  /// A leader is elected by a majority of the latest list in its own log (Raft §4.1).
  private final class MajorityOfOwnList implements Property {
    private record Candidacy(long term, NodeId candidate) {}

    private final Map<Candidacy, Set<NodeId>> votes = new HashMap<>();

    @Override
    public void emitted(TestReplica replica, RaftEffect effect) {
      switch (effect) {
        case RaftEffect.Send(NodeId to, RaftMessage message) -> vote(replica, to, message);
        case RaftEffect.SendOncePersisted(NodeId to, RaftMessage message) ->
            vote(replica, to, message);
        case RaftEffect.RoleChanged(RaftRole role, long term, NodeId _)
            when role == RaftRole.LEADER ->
            elected(replica, term);
        default -> {}
      }
    }

    private void vote(TestReplica replica, NodeId to, RaftMessage message) {
      if (message instanceof RaftMessage.RequestVoteResponse(long term, boolean granted)
          && granted) {
        votes.computeIfAbsent(new Candidacy(term, to), _ -> new HashSet<>()).add(replica.id);
      }
    }

    private void elected(TestReplica replica, long term) {
      Set<NodeId> granted = votes.getOrDefault(new Candidacy(term, replica.id), Set.of());
      long end = replica.raft().lastIndex() + 1;
      Membership members = membersBefore(replica, end).members();
      hold(
          isQuorum(members, node -> node.equals(replica.id) || granted.contains(node)),
          "%s leads t%s by the votes of %s among %s",
          replica.id,
          term,
          granted,
          members.voters());
    }
  }

  /// A leader changes one voter at a time, and only once the list before and an entry of its own
  /// term are committed (Raft §4.1, and the correction of 2015). Who becomes a voter has the list
  /// that made it a learner (§4.2.1).
  private final class MembersChangeOneByOne implements Property {
    @Override
    public void emitted(TestReplica replica, RaftEffect effect) {
      if (effect instanceof RaftEffect.Persist persist
          && replica.isUp()
          && replica.raft().role() == RaftRole.LEADER) {
        for (Entry entry : persist.entries()) {
          if (entry.kind() == Entry.Kind.MEMBERS && entry.term() == replica.raft().term()) {
            changed(replica, entry);
          }
        }
      }
    }

    private void changed(TestReplica leader, Entry entry) {
      RaftMemberLists.Listed before = membersBefore(leader, entry.index());
      Set<NodeId> voters = new HashSet<>(RaftMemberLists.Listed.of(entry).members().voters());
      List<NodeId> former = before.members().voters();
      Set<NodeId> fresh = new HashSet<>(voters);
      former.forEach(fresh::remove);
      long gone = former.stream().filter(node -> !voters.contains(node)).count();
      hold(fresh.size() + gone <= 1, "voters change from %s to %s", former, voters);
      hold(before.index() <= committed.size(), "%s changes before %s is committed", entry, before);
      hold(
          committed.stream().anyMatch(known -> known.term() == entry.term()),
          "%s changes members before it has committed in t%s",
          leader.id,
          entry.term());
      for (NodeId node : fresh) {
        TestReplica voter = Objects.requireNonNull(replicas.get(node));
        long last = voter.durable.isEmpty() ? voter.base.index() : voter.durable.getLast().index();
        boolean hadIt = last >= before.index() || voter.lost.containsKey(before.index());
        hold(hadIt, "%s votes, and its log ends at %s", node, last);
      }
    }
  }

  /// A voter of three or more has its own removal only if all earlier entries are committed.
  /// Otherwise it could block every election until the leader returns.
  private final class RemovalFollowsCommittedEntries implements Property {
    @Override
    public void stepped(TestReplica replica) {
      RaftMemberLists lists = replica.raft().members();
      List<NodeId> former = lists.committed().members().voters();
      RaftMemberLists.Listed latest = lists.latest();
      if (former.size() > 2
          && former.contains(replica.id)
          && !latest.members().isVoter(replica.id)) {
        hold(
            committed.size() >= latest.index() - 1,
            "%s has its removal at %s, but only %s entries are committed",
            replica.id,
            latest.index(),
            committed.size());
      }
    }
  }

  /// All replicas apply the same entries, in order, each once, and none that its own journal lacks
  /// (Raft §3.6.3; rule 5 of the design).
  private final class StateMachineSafety implements Property {
    @Override
    public void emitted(TestReplica replica, RaftEffect effect) {
      if (!(effect instanceof RaftEffect.Apply(List<Entry> entries))) {
        return;
      }
      long next = replica.applied.size() + 1L;
      for (List<Entry> waiting : replica.unapplied) {
        next += waiting.size();
      }
      for (Entry entry : entries) {
        hold(entry.index() == next, "%s applies %s, not %s", replica.id, entry.index(), next);
        Entry own = entryAt(replica.durable, entry.index());
        hold(
            own != null && own.term() == entry.term(),
            "%s applies %s, which is not durable there",
            replica.id,
            entry.index());
        next++;
      }
    }

    @Override
    public void stepped(TestReplica replica) {
      for (List<Entry> entries : replica.unapplied) {
        for (Entry entry : entries) {
          Entry truth = committed.get((int) entry.index() - 1);
          hold(
              truth.term() == entry.term() && truth.payload().equals(entry.payload()),
              "state machine safety: %s applies %s/%s, %s/%s was committed",
              replica.id,
              entry.index(),
              entry.term(),
              truth.index(),
              truth.term());
        }
      }
    }
  }

  /// A read sees at least what had been committed anywhere when it was asked for (Raft §6.4), and
  /// is answered once.
  private final class ReadsSeeWhatWasAcknowledged implements Property {
    private record Read(NodeId replica, long id) {}

    private final Map<Read, Integer> floors = new HashMap<>();
    private final Set<Read> answered = new HashSet<>();
    private int served;

    private void requested(TestReplica replica, long id) {
      floors.put(new Read(replica.id, id), committed.size());
    }

    @Override
    public void emitted(TestReplica replica, RaftEffect effect) {
      if (effect instanceof RaftEffect.ReadReady(long id, long index)) {
        Read read = new Read(replica.id, id);
        int floor = floors.getOrDefault(read, Integer.MAX_VALUE);
        hold(index >= floor, "stale read: %s at %s, committed was %s", read, index, floor);
        hold(answered.add(read), "%s answered twice", read);
        served++;
      } else if (effect instanceof RaftEffect.ReadRefused(long id, NodeId _)) {
        hold(answered.add(new Read(replica.id, id)), "read %s answered twice", id);
      }
    }
  }

  /// A joint configuration needs a majority of the old voters and one of the new voters.
  private static boolean isQuorum(Membership members, Predicate<NodeId> counts) {
    List<NodeId> before = new ArrayList<>(members.voters());
    List<NodeId> after = new ArrayList<>(members.voters());
    if (members.outgoing() != null) {
      before.removeLast();
      after.remove(members.outgoing());
    }
    return before.stream().filter(counts).count() > before.size() / 2
        && after.stream().filter(counts).count() > after.size() / 2;
  }
}
