package dev.gamut.replication.leaderless;

import static java.util.Objects.requireNonNull;

import dev.gamut.base.Buggify.Limit;
import dev.gamut.base.Defect;
import dev.gamut.base.DefensiveBranch;
import dev.gamut.base.Frontier;
import dev.gamut.base.NodeId;
import dev.gamut.base.Version;
import dev.gamut.model.Item;
import dev.gamut.model.WriteName;
import dev.gamut.replication.leaderless.message.LeaderlessEffect;
import dev.gamut.replication.leaderless.message.LeaderlessEvent;
import dev.gamut.replication.leaderless.message.LeaderlessMessage;
import dev.gamut.replication.leaderless.message.LeaderlessMessage.RetryLookupRequest;
import dev.gamut.replication.leaderless.message.LeaderlessMessage.RetryLookupResponse;
import dev.gamut.replication.leaderless.message.LeaderlessMessage.RetryLookupResponse.Kind;
import dev.gamut.replication.leaderless.message.LeaderlessTimer;
import dev.gamut.replication.leaderless.message.MergeRules;
import dev.gamut.replication.leaderless.state.LeaderlessConfig;
import dev.gamut.replication.leaderless.state.LeaderlessState;
import dev.gamut.replication.leaderless.state.ReplicaSet;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Determines whether an earlier attempt of a retried write was executed. It queries enough
/// replicas that one of them must have any attempt that was, or is about to be, acknowledged. A
/// replica whose memory of writes does not reach back far enough does not count.
///
/// An attempt that is found is acknowledged like a new write, once the requested quorum has it.
/// Under last-writer-wins, that quorum must have the same timestamp, which decides conflicts. An
/// attempt that is not found may still exist on a replica that was not queried; [DuplicateWrites]
/// then removes the duplicate. A counter increment cannot be undone that way; see [RetryPromises].
///
/// A replica's memory must extend 2 seconds before the first attempt. Where timestamps decide, a
/// write that was executed twice has that of its latest attempt. A retry with a TTL, or under
/// last-writer-wins, is backdated to its arrival, but not past the latest write of its key or
/// partition, respectively.
final class RetryLookup {
  /// The transit time allowed for a lookup request. A slower request understates the write's age,
  /// so a replica that restarted meanwhile could wrongly rule the write out. Its response is
  /// ignored.
  static final long MARGIN_NANOS = 2_000_000_000L;

  private static final long RESEND_NANOS_MAX = MARGIN_NANOS / 2;

  /// The age used for a write whose first attempt may be arbitrarily old. Only a replica that has
  /// never forgotten a write can rule it out, and it may have been executed even if it is not
  /// found.
  static final long UNKNOWN_AGE_NANOS = 1L << 60;

  /// Each multiple of this many pending lookups adds one resend interval, so that a backlog does
  /// not multiply the load on the replica that causes it.
  private static final Limit LOOKUPS_PER_INTERVAL =
      new Limit("leaderless.lookups-per-interval", 256, 1, 4);

  private final LeaderlessState state;
  private final ReplicaSet replicaSet;
  private final LeaderlessConfig config;
  private final RecentWrites recentWrites;
  private final MergeRules rules;
  private final DuplicateWrites duplicates;
  final RetryLookupMissPolicy misses;
  final RetryLookupLeases leases;

  /// Prevents a second execution of counter writes; null in other tables, which tolerate
  /// duplicates.
  private final @Nullable RetryPromises promises;

  private final Map<Long, Pending> pending = new LinkedHashMap<>();

  /// The other nodes' concurrent lookups, for each pending write whose duplicate no marker removes.
  private final Map<WriteName, ConcurrentRetryLookups> rivals = new HashMap<>();

  LongSupplier roundTripNanos = () -> 0;

  private static final class Pending {
    final LeaderlessEvent.LookUpRetry of;
    final long begunNanos;
    final Map<NodeId, RetryLookupResponse> answers = new TreeMap<>();
    long resendNanos;
    long id;

    /// When the lookup's requests were given their current ID.
    long numberedNanos;

    /// For how long after `numberedNanos` responses with that ID are accepted.
    long validNanos;

    /// Whether a replica has returned its item, so that the earlier attempt's value was compared
    /// with the retry's, unless it is superseded.
    boolean isShown;

    /// Whether a node counts without remembering the write, and so may have another attempt too.
    boolean hasForgetfulNode;

    Pending(LeaderlessEvent.LookUpRetry of, long begunNanos) {
      this.of = of;
      this.begunNanos = begunNanos;
    }

    Version version(NodeId answered) {
      return requireNonNull(answers.get(answered)).version();
    }

    /// Returns the highest version that a node reports as stored, or `Version.NONE`. An attempt
    /// that is only `UNDER_WAY` is ignored, because a crash could lose it and its dot be assigned
    /// again.
    Version stored() {
      return answers.values().stream()
          .filter(answer -> answer.kind() == Kind.STORED)
          .map(RetryLookupResponse::version)
          .max(Comparator.naturalOrder())
          .orElse(Version.NONE);
    }
  }

  RetryLookup(
      LeaderlessState state,
      RecentWrites recentWrites,
      @Nullable RetryPromises promises,
      DuplicateWrites duplicates,
      RetryLookupMissPolicy misses) {
    this.misses = misses;
    this.duplicates = duplicates;
    this.state = state;
    this.replicaSet = state.start().replicaSet();
    this.config = state.start().config();
    this.rules = state.start().rules();
    this.recentWrites = recentWrites;
    this.promises = promises;
    this.leases = new RetryLookupLeases(state, this::validNanos);
  }

  void begin(LeaderlessEvent.LookUpRetry of, Frontier seen) {
    if (Defect.RETRY_WITHOUT_LOOKING.isPlanted()) {
      state.add(new LeaderlessEffect.NotFound(of.call()));
      return;
    }
    Pending begun = new Pending(of, state.nowNanos());
    number(begun);
    ask(begun, seen);
    if (finishIfDone(begun)) {
      pending.remove(begun.id);
    } else {
      if (!rules.keepsSiblings() || of.value().isTombstone()) {
        rivals.computeIfAbsent(of.name(), _ -> new ConcurrentRetryLookups(begun.validNanos));
      }
      state.ensure(LeaderlessTimer.RECALLS, Math.min(begun.resendNanos, of.deadlineNanos()));
    }
  }

  boolean isDeletePending(WriteName name) {
    return rivals.containsKey(name)
        && pending.values().stream()
            .anyMatch(one -> one.of.name().equals(name) && one.of.value().isTombstone());
  }

  private Set<WriteName> pendingNames() {
    return pending.values().stream().map(one -> one.of.name()).collect(Collectors.toSet());
  }

  private void number(Pending one) {
    one.answers.values().removeIf(leases::expires);
    one.id = state.nextId();
    one.numberedNanos = state.nowNanos();
    one.validNanos = validNanos();
    pending.put(one.id, one);
  }

  private long validNanos() {
    return Math.max(MARGIN_NANOS, 2 * roundTripNanos.getAsLong());
  }

  private void ask(Pending one, Frontier seen) {
    long intervals = 1L + pending.size() / LOOKUPS_PER_INTERVAL.getInt();
    one.resendNanos =
        state.nowNanos() + Math.min(intervals * config.resendNanos(), RESEND_NANOS_MAX);
    // The receiver allows only for the margin, so the age includes any longer transit.
    long ageNanos = age(one, state.nowNanos()) + one.validNanos - MARGIN_NANOS;
    RetryLookupRequest question =
        new RetryLookupRequest(one.id, one.of.encodedKey(), one.of.name(), ageNanos);
    one.answers.put(replicaSet.self(), answer(question, seen));
    Version known = one.stored();
    if (countsByDot(one, replicaSet.self()) && seen.covers(known.dot())) {
      countByDot(one, replicaSet.self(), known);
    }
    for (NodeId other : replicaSet.lookupPeers()) {
      if (!isSettled(one.answers.get(other))) {
        state.send(other, question);
        if (countsByDot(one, other)) {
          state.send(other, new LeaderlessMessage.ItemRequest(one.id, one.of.encodedKey()));
        }
      }
    }
  }

  /// Returns whether a node counts as storing a found write if it has seen the dot. It lacks the
  /// operation ID after a restart or rebuild, or if it received only a later total of a counter.
  private boolean countsByDot(Pending one, NodeId node) {
    RetryLookupResponse answer = one.answers.get(node);
    return !one.stored().equals(Version.NONE)
        && (promises != null || (answer != null && answer.kind() == Kind.NOT_REMEMBERED));
  }

  private void countByDot(Pending one, NodeId node, Version found) {
    one.hasForgetfulNode = promises == null;
    one.answers.put(node, new RetryLookupResponse(one.id, Kind.STORED, found));
  }

  private static boolean isSettled(@Nullable RetryLookupResponse answer) {
    return answer != null && answer.kind() == Kind.STORED;
  }

  private static long age(Pending one, long nowNanos) {
    return one.of.ageNanos() + nowNanos - one.begunNanos;
  }

  /// Returns this replica's response to another node's lookup. If it never received a counter write
  /// and the requester coordinates retries, it also promises not to execute that write on its own.
  RetryLookupResponse answer(NodeId from, RetryLookupRequest question, Frontier seen) {
    RetryLookupResponse answer = answer(question, seen);
    misses.confined().requested(from, question.name(), this::pendingNames);
    ConcurrentRetryLookups others = rivals.get(question.name());
    if (others != null) {
      others.requested(from, replicaSet.self(), state.nowNanos(), config.resendNanos());
    }
    if (promises != null
        && answer.kind() == Kind.NEVER_CAME
        && replicaSet.coordinatesRetries(from)) {
      long now = state.nowNanos();
      promises.give(question.name(), question.encodedKey(), now - question.ageNanos(), now);
    }
    return rules.keepsSiblings() ? answer : leases.respond(from, question.name(), answer);
  }

  /// Returns what this replica knows about the requested write, without granting a lease or
  /// promise.
  RetryLookupResponse answer(RetryLookupRequest question, Frontier seen) {
    Version version = recentWrites.find(question.name(), question.encodedKey());
    if (version != null) {
      Kind kind = seen.covers(version.dot()) ? Kind.STORED : Kind.UNDER_WAY;
      int hash = recentWrites.fingerprintOf(question.name(), question.encodedKey());
      return new RetryLookupResponse(question.id(), kind, version, state.isUpgraded() ? hash : 0);
    }
    long sent = state.nowNanos() - question.ageNanos() - MARGIN_NANOS;
    boolean isUsed = recentWrites.isUsed(question.name(), question.encodedKey());
    Kind kind =
        recentWrites.isCompleteSince(sent) && !isUsed ? Kind.NEVER_CAME : Kind.NOT_REMEMBERED;
    return new RetryLookupResponse(question.id(), kind, Version.NONE);
  }

  void answered(NodeId from, RetryLookupResponse answer) {
    Pending one = pending.get(answer.id());
    if (one != null && state.nowNanos() - one.numberedNanos <= one.validNanos) {
      one.answers.put(from, answer);
      if (finishIfDone(one)) {
        pending.remove(answer.id());
      }
    }
  }

  private boolean finishIfDone(Pending one) {
    boolean found =
        one.answers.values().stream().anyMatch(it -> !it.version().equals(Version.NONE));
    if (found && isOfAnother(one)) {
      state.add(LeaderlessEffect.WriteRefused.idReused(one.of.call()));
      return true;
    }
    if (!found
        && (promises != null || !waits(one))
        && misses.confined().finish(one.of, lacking(one), one.begunNanos)) {
      return true;
    }
    if (!found && promises != null && !Defect.COUNT_AGAIN_AFTER_QUORUM.isPlanted()) {
      return finishOnce(one, promises);
    }
    List<NodeId> saying = found ? storing(one) : lacking(one);
    if (promises != null && !saying.contains(replicaSet.self())) {
      // Wait until this replica has the write, because the client receives the local sum.
      return false;
    }
    if (found
        ? !replicaSet.isQuorum(saying, one.of.quorum(), replicaSet.canHandOff())
        : !misses.mayExecute(one.of, saying, one.begunNanos)) {
      if (!found && haveAllAnswered(one)) {
        DefensiveBranch.RETRY_OUTCOME_FORGOTTEN.taken();
        state.add(new LeaderlessEffect.WriteForgotten(one.of.call()));
        return true;
      }
      return false;
    }
    List<NodeId> counted = replicaSet.counted(saying, replicaSet.canHandOff());
    boolean isLeased = found && leases.mayBeHeld(one.of.name(), saying(one, Kind.STORED));
    if (found ? isLeased || awaitsHash(one) || isToBeShown(one, counted) : waits(one)) {
      return false;
    }
    DefensiveBranch.RETRY_FOUND_ON_REPLICAS.takenIf(found);
    if (found) {
      ConcurrentRetryLookups others = rivals.get(one.of.name());
      if (others != null) {
        others.acknowledged();
      }
      if (isOnlyCopy(one) || !duplicates.markFound(one.of, stored(one, counted))) {
        state.add(new LeaderlessEffect.Written(one.of.call(), stored(one, counted), counted));
      }
    } else if (one.of.ageNanos() >= UNKNOWN_AGE_NANOS) {
      state.add(new LeaderlessEffect.WriteForgotten(one.of.call()));
    } else if (misses.mayBeOvertaken(one.of, saying, one.begunNanos, roundTripNanos.getAsLong())) {
      state.add(new LeaderlessEffect.WriteUnknown(one.of.call(), List.of()));
    } else {
      recentWrites.isNew(one.of.name());
      state.add(new LeaderlessEffect.NotFound(one.of.call()));
    }
    return true;
  }

  /// Returns the nodes that rule the write out. `CONTESTED` responses count once all nodes, and so
  /// the competing one, have responded.
  private List<NodeId> lacking(Pending one) {
    List<NodeId> nodes = new ArrayList<>(saying(one, Kind.NEVER_CAME));
    if (haveAllAnswered(one)) {
      nodes.addAll(saying(one, Kind.CONTESTED));
    }
    return nodes;
  }

  private boolean waits(Pending one) {
    ConcurrentRetryLookups others = rivals.get(one.of.name());
    return (others != null && others.mustWait(one.answers.keySet(), state.nowNanos()))
        || misses.awaitsReachableNodes(one.of, one.answers.keySet(), one.begunNanos)
        || leases.isContested(one.of.name(), one.answers.keySet())
        || (!haveAllAnswered(one)
            && misses.waits(one.of, one.begunNanos, roundTripNanos.getAsLong()));
  }

  /// Returns whether every node has reported the same attempt.
  private boolean isOnlyCopy(Pending one) {
    return haveAllAnswered(one)
        && !one.hasForgetfulNode
        && one.answers.values().stream().map(RetryLookupResponse::version).distinct().count() == 1;
  }

  /// Completes the lookup of a counter write that was not found, once all nodes have responded.
  /// Every node must state that it has not executed the write and will not. Only the retry
  /// coordinator then executes it.
  private boolean finishOnce(Pending one, RetryPromises granted) {
    long call = one.of.call();
    if (!haveAllAnswered(one)) {
      return false;
    }
    List<NodeId> asked = asked();
    NodeId carriesOut = replicaSet.retryCoordinator();
    if (!saying(one, Kind.NEVER_CAME).containsAll(asked)) {
      state.add(new LeaderlessEffect.WriteForgotten(call));
    } else if (carriesOut.equals(replicaSet.self())) {
      long now = state.nowNanos();
      granted.grant(one.of.name(), one.of.encodedKey(), now - age(one, now), now);
      state.add(new LeaderlessEffect.NotFound(call));
    } else {
      state.add(new LeaderlessEffect.NotFoundHere(call, carriesOut));
    }
    return true;
  }

  private List<NodeId> asked() {
    List<NodeId> asked = new ArrayList<>(replicaSet.lookupPeers());
    asked.add(replicaSet.self());
    return asked;
  }

  /// Returns whether every node that may have received the write has responded.
  private boolean haveAllAnswered(Pending one) {
    return one.answers.keySet().containsAll(asked());
  }

  /// Returns whether the value hashes known so far show that a different write has the operation
  /// ID.
  private boolean isOfAnother(Pending one) {
    int own = fingerprint(one);
    List<Integer> reported =
        one.answers.values().stream()
            .map(RetryLookupResponse::valueHash)
            .filter(hash -> hash != RecentWrites.ANY_VALUE)
            .toList();
    return (recentWrites.isOfAnother(one.of.name(), one.of.encodedKey(), own)
            || !(reported.isEmpty() || reported.contains(own)))
        && !Defect.KNOW_REPETITION_BY_ID.isPlanted();
  }

  /// Returns whether to wait for a node that can tell if an application has reused an ID.
  private boolean awaitsHash(Pending one) {
    long limitNanos = Math.min(one.validNanos, one.of.deadlineNanos() - one.begunNanos) / 2;
    return one.of.name().isOfCaller()
        && promises == null
        && state.isUpgraded()
        && !haveAllAnswered(one)
        && state.nowNanos() - one.begunNanos < limitNanos
        && one.answers.values().stream().allMatch(it -> it.valueHash() == RecentWrites.ANY_VALUE);
  }

  private static int fingerprint(Pending one) {
    return RecentWrites.fingerprint(one.of.value());
  }

  /// Requests the item from a replica that has the write, and returns whether to wait for it. This
  /// is needed if the value is unknown here, because a different write may have the same ID.
  private boolean isToBeShown(Pending one, List<NodeId> storing) {
    if (one.isShown
        || recentWrites.isOf(one.of.name(), one.of.encodedKey(), fingerprint(one))
        || Defect.KNOW_REPETITION_BY_ID.isPlanted()) {
      return false;
    }
    for (NodeId node : storing) {
      if (!node.equals(replicaSet.self())) {
        state.send(node, new LeaderlessMessage.ItemRequest(one.id, one.of.encodedKey()));
        return true;
      }
    }
    return false;
  }

  /// Handles the item of a replica that may have the write, and rejects the retry if the stored
  /// value differs. A superseded value cannot be compared.
  void itemIs(NodeId from, long id, Item item) {
    Pending one = pending.get(id);
    if (one == null || !one.answers.containsKey(from)) {
      return;
    }
    boolean isByDot = countsByDot(one, from);
    Version found = isByDot ? one.stored() : one.version(from);
    if (isByDot && item.seen().covers(found.dot())) {
      countByDot(one, from, found);
    } else if (isByDot && promises == null) {
      return;
    }
    Item.Sibling there = item.sibling(found.dot());
    one.isShown = true;
    if (there != null && !rules.written(there.value()).equals(one.of.value())) {
      pending.remove(id);
      state.add(LeaderlessEffect.WriteRefused.idReused(one.of.call()));
    } else if (finishIfDone(one)) {
      pending.remove(id);
    }
  }

  private List<NodeId> storing(Pending one) {
    List<NodeId> all = saying(one, Kind.STORED);
    if (rules.keepsSiblings()) {
      return all;
    }
    Version latest =
        all.stream().map(one::version).max(Comparator.naturalOrder()).orElse(Version.NONE);
    return all.stream().filter(node -> one.version(node).equals(latest)).toList();
  }

  private static List<NodeId> saying(Pending one, Kind kind) {
    return one.answers.entrySet().stream()
        .filter(entry -> entry.getValue().kind() == kind)
        .map(Map.Entry::getKey)
        .toList();
  }

  /// Returns the version to acknowledge. Two attempts may have been executed before any lookup, so
  /// it is the stored one with the smallest dot. An attempt that is not yet applied could still
  /// fail.
  private static Version stored(Pending one, List<NodeId> counted) {
    return counted.stream().map(one::version).min(Comparator.comparing(Version::dot)).orElseThrow();
  }

  void askAgain(Frontier seen) {
    for (Pending one : pending.values()) {
      one.resendNanos = state.nowNanos();
      // Promises and leases do not pass to a new retry coordinator or to a rebuilt replica.
      one.answers.values().removeIf(it -> promises != null || leases.expires(it));
    }
    timerFired(seen);
  }

  void timerFired(Frontier seen) {
    long next = Long.MAX_VALUE;
    for (Pending one : List.copyOf(pending.values())) {
      if (state.nowNanos() >= one.of.deadlineNanos()) {
        pending.remove(one.id);
        state.add(new LeaderlessEffect.WriteUnknown(one.of.call(), saying(one, Kind.STORED)));
        continue;
      }
      if (state.nowNanos() >= one.resendNanos) {
        if (state.nowNanos() - one.numberedNanos >= one.validNanos) {
          pending.remove(one.id);
          number(one);
        }
        ask(one, seen);
        if (finishIfDone(one)) {
          pending.remove(one.id);
          continue;
        }
      }
      next = Math.min(next, Math.min(one.resendNanos, one.of.deadlineNanos()));
    }
    rivals.keySet().retainAll(pendingNames());
    if (next != Long.MAX_VALUE) {
      state.ensure(LeaderlessTimer.RECALLS, next);
    }
  }
}
