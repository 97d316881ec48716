package dev.gamut.contract.check;

import dev.gamut.contract.driver.ContractResult;
import dev.gamut.contract.driver.ContractStatus;
import dev.gamut.contract.driver.Request;
import dev.gamut.contract.history.ContractEnvironment;
import dev.gamut.contract.history.ContractExchange;
import dev.gamut.contract.history.ContractTableSettings;
import dev.gamut.contract.history.TableCallHistory;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Splits the calls of a table into accesses by key, and traces each returned value to its write.
final class ContractAccessIndex {
  /// The accesses of each key, in the order in which they started.
  final SortedMap<String, List<ContractAccess>> byKey = new TreeMap<>();

  private final Map<Long, List<ContractAccess>> byCall = new HashMap<>();
  private final Map<Long, Set<Long>> causalPasts = new HashMap<>();
  private final List<ContractResult.Item> losses;
  private final TableSettingsTimeline timeline;
  private final ContractFindings findings;

  final RestoreInterval era;

  /// Creates the accesses of an era, which starts with the values of the `restored` writes.
  ContractAccessIndex(
      RestoreInterval era, List<ContractAccess> restored, ContractFindings findings) {
    this.era = era;
    this.findings = findings;
    timeline = era.timeline();
    losses =
        timeline.table.calls().stream()
            .filter(call -> call.lists(Request.LOSSES))
            .flatMap(call -> call.result().items().stream())
            .toList();
    restored.forEach(write -> add(write.restoredBy(Objects.requireNonNull(era.opening()))));
    Map<String, List<ContractExchange>> writes = new LinkedHashMap<>();
    for (ContractExchange call : timeline.table.calls()) {
      call.keys().forEach(this::of);
      if (call.request() instanceof Request.Write write) {
        Request.Attempt attempt = write.attempt();
        String id =
            attempt == null ? "" + call.start() : attempt.client() + "." + attempt.sequence();
        writes.computeIfAbsent(id, _ -> new ArrayList<>()).add(call);
      } else if (call.request() instanceof Request.Read) {
        call.result().items().forEach(item -> of(item.key()));
      }
    }
    writes.values().forEach(this::addWrite);
    timeline.table.calls().forEach(this::addOther);
    for (List<ContractAccess> accesses : byKey.values()) {
      accesses.sort(Comparator.comparingLong(access -> access.start));
      accesses.forEach(this::link);
      accesses.stream().filter(ContractAccess::retainsExpiry).forEach(this::inheritExpiry);
    }
  }

  List<ContractAccess> of(String key) {
    return byKey.computeIfAbsent(key, _ -> new ArrayList<>());
  }

  List<ContractAccess> of(ContractExchange call) {
    return byCall.getOrDefault(call.start(), List.of());
  }

  /// Returns the writes of an access's key, and the reads that can explain its result.
  List<ContractExchange> related(ContractAccess access) {
    return of(access.item.key()).stream()
        .filter(
            other ->
                other.kind != ContractAccess.Kind.READ
                    || !other.call.keys().isEmpty()
                    || (other.call.session() != 0 && other.call.session() == access.call.session()))
        .flatMap(other -> other.attempts.stream())
        .toList();
  }

  /// Returns the start times of the calls that causally precede a call.
  Set<Long> causalPast(ContractExchange call) {
    return causalPasts.computeIfAbsent(
        call.start(),
        _ -> {
          Set<Long> past = new HashSet<>();
          addPast(call, past);
          return past;
        });
  }

  private void addPast(ContractExchange call, Set<Long> past) {
    for (ContractExchange earlier : timeline.table.calls()) {
      if (call.session() != 0
          && earlier.session() == call.session()
          && earlier.end() < call.start()
          && past.add(earlier.start())) {
        of(earlier).stream()
            .flatMap(read -> read.returned.stream())
            .distinct()
            .forEach(write -> addPast(write.attempts.getFirst(), past));
      }
    }
  }

  /// Returns whether a call's session can have seen a write that no longer exists. Guarantee 8 and
  /// trade-off 3 then permit the call to fail.
  boolean mayHaveLostPast(ContractExchange call) {
    List<ContractExchange> past = timeline.sessionBefore(call).toList();
    return past.stream()
            .flatMap(earlier -> of(earlier).stream())
            .anyMatch(write -> write.isListedAsLost || write.mayBeLost)
        || (!past.isEmpty()
            && byKey.values().stream()
                .flatMap(List::stream)
                .filter(write -> write.mayHaveWritten() && write.start < past.getLast().end())
                .anyMatch(
                    write ->
                        timeline
                            .durability()
                            .mayBeDiscarded(write, past.getFirst().start(), call.end())));
  }

  private void add(ContractAccess access) {
    of(access.item.key()).add(access);
    byCall.computeIfAbsent(access.call.start(), _ -> new ArrayList<>()).add(access);
  }

  private void addWrite(List<ContractExchange> attempts) {
    Request.Write write = (Request.Write) attempts.getFirst().request();
    List<ContractAccess> parts = new ArrayList<>();
    for (Request.Mutation mutation : write.mutations()) {
      ContractAccess access = withoutLosses(mutation, attempts);
      List<ContractAccess> reuses = undetectedReuses(mutation, attempts);
      reuses.forEach(this::addReuse);
      if (!reuses.isEmpty() && !access.isListedAsLost) {
        access = access.uncertain();
      }
      if (!era.contains(access)) {
        boolean isRestored =
            access.hasValue() && writeOf(mutation.key(), mutation.value()).isPresent();
        if (isRestored || !access.mayHaveWritten() || !era.mayContain(access)) {
          continue;
        }
        access = access.uncertain();
      } else if (timeline.durability().mayBeLostWithoutReport(access)) {
        access = access.uncertain();
        access.mayBeLost = true;
      } else {
        access.firstSeen = WitnessRules.firstSeen(access.call, timeline);
      }

      access.isBelowQuorum = timeline.isBelowQuorum(access.call) || hasOnlyMajority(access);
      if (access.kind == ContractAccess.Kind.PUT) {
        setExpiry(access, mutation.ttlMillis());
      }
      if (write.form() == Request.Form.TRANSACTION) {
        access.transaction = parts;
      }
      parts.add(access);
      add(access);
    }
  }

  /// Returns the different writes that reused an ID where the first need not be known. Nodes can
  /// take two such writes for attempts of one (2), or retain both (13), so neither is certain.
  private List<ContractAccess> undetectedReuses(
      Request.Mutation original, List<ContractExchange> attempts) {
    List<ContractAccess> reuses = new ArrayList<>();
    for (ContractExchange call : attempts) {
      for (Request.Mutation other : ((Request.Write) call.request()).mutations()) {
        if (other.key().equals(original.key())
            && !other.equals(original)
            && !timeline.mustRecognize(call, attempts.getFirst())) {
          reuses.add(new ContractAccess(other, List.of(call)));
        }
      }
    }
    return reuses.stream()
        .filter(ContractAccess::mayHaveWritten)
        .map(ContractAccess::uncertain)
        .toList();
  }

  private void addReuse(ContractAccess write) {
    if (era.mayContain(write) && writeOf(write.item.key(), write.value()).isEmpty()) {
      if (write.kind == ContractAccess.Kind.PUT) {
        setExpiry(write, Objects.requireNonNull(write.mutation).ttlMillis());
      }
      add(write);
    }
  }

  /// An attempt that is listed as lost counts as rejected (27), so a retry can still be applied.
  private ContractAccess withoutLosses(Request.Mutation mutation, List<ContractExchange> attempts) {
    List<ContractExchange> remaining =
        attempts.stream().filter(each -> !isListedAsLost(each.item(mutation.key()))).toList();
    ContractAccess all = new ContractAccess(mutation, attempts);
    all.isListedAsLost = remaining.size() < attempts.size();
    if (mayBeLostBeforeRetry(all)) {
      // A write that its retry has applied is no longer lost, and thus not listed (2, 27).
      ContractAccess retried =
          withoutLosses(
              mutation, attempts.stream().filter(each -> each.start() > all.end).toList());
      if (retried.item.status() == ContractStatus.UNKNOWN) {
        return all.uncertain();
      }
      if (retried.isOk() && !retried.item.values().equals(all.item.values())) {
        // During a migration, the other version can also be that of a convergent attempt (2).
        return timeline.mustBe(all.call, ContractTableSettings::isOrdered)
            ? retried
            : all.uncertain();
      }
    }
    if (!all.isListedAsLost || remaining.isEmpty() || all.isConditional()) {
      return all;
    }
    ContractAccess retried = new ContractAccess(mutation, remaining);
    return retried.mayHaveWritten() ? retried : all;
  }

  private boolean mayBeLostBeforeRetry(ContractAccess write) {
    ContractExchange last = write.attempts.getLast();
    return write.isOk()
        && write.end < last.start()
        && !write.isConditional()
        && !VisibilityRequirement.isStrong(write.receiptLevel())
        && timeline.mayBe(write.call, ContractTableSettings::isAsync)
        && timeline.environment.hasFault(
            write.start - ContractEnvironment.RECOVERY_NANOS, last.end());
  }

  private boolean isListedAsLost(ContractResult.Item written) {
    return losses.stream()
        .filter(lost -> lost.key().equals(written.key()))
        .flatMap(lost -> lost.values().stream())
        .anyMatch(
            lost ->
                written.values().stream().anyMatch(own -> own.version().equals(lost.version())));
  }

  /// Trade-off 10: during a fault, a conditional write can proceed with fewer than W replicas.
  private boolean hasOnlyMajority(ContractAccess write) {
    return write.isConditional()
        && write.receiptLevel().equals("eventual")
        && !timeline.environment.affecting(write.call).isEmpty()
        && timeline.mayBe(write.call, table -> table.writeQuorum() > table.majority());
  }

  private void setExpiry(ContractAccess put, long ownMillis) {
    long latest =
        timeline.settings(put).stream().allMatch(ContractTableSettings::isOrdered)
            ? put.end
            : put.lastAttempt;
    List<Long> ttls =
        (latest == put.lastAttempt ? timeline.settings(put) : timeline.settings(put.start, latest))
            .stream()
                .map(each -> ownMillis > 0 ? ownMillis : each.ttlMillis())
                .map(millis -> millis == 0 ? ContractEnvironment.NEVER : millis * 1_000_000)
                .toList();
    put.earliestExpiry = put.start + Collections.min(ttls) - timeline.environment.skewNanos();
    put.latestExpiry = latest + Collections.max(ttls) + timeline.environment.skewNanos();
  }

  /// A field change retains the expiration time of one of the values that it can have changed.
  private void inheritExpiry(ContractAccess change) {
    change.earliestExpiry = ContractEnvironment.NEVER;
    change.latestExpiry = change.end + timeline.environment.skewNanos();
    for (ContractAccess put : of(change.item.key())) {
      if (put.hasValue()
          && put.mayHaveWritten()
          && !put.retainsExpiry()
          && put.start < change.end) {
        change.earliestExpiry = Math.min(change.earliestExpiry, put.earliestExpiry);
        change.latestExpiry = Math.max(change.latestExpiry, put.latestExpiry);
      }
    }
  }

  private void addOther(ContractExchange call) {
    if (call.mayHaveRun(Request.Verb.DROP) && !call.mayHaveUsedForce() && era.mayContain(call)) {
      byKey
          .keySet()
          .forEach(key -> add(new ContractAccess(ContractAccess.Kind.DROP, call, call.item(key))));
    } else if (call.request() instanceof Request.Read read
        && read.path() != Request.Path.LOST_VALUES
        && era.contains(call)) {
      for (String key : read.keys().isEmpty() ? byKey.keySet() : read.keys()) {
        ContractResult.Item item =
            read.path() == Request.Path.FEED ? lastChange(call, key) : call.item(key);
        boolean isCovered =
            read.path() == Request.Path.QUERY ? isCoveredByQuery(call, key) : read.covers(key);
        if (item != null
            && item.status() == ContractStatus.OK
            && isCovered
            && !mayBeFilteredOut(read, item)) {
          add(new ContractAccess(ContractAccess.Kind.READ, call, item));
        }
      }
    }
  }

  /// Returns whether a key that a read omits may exist with a value that its filter rejects.
  private boolean mayBeFilteredOut(Request.Read read, ContractResult.Item item) {
    return read.selection().isFiltered()
        && item.values().isEmpty()
        && of(item.key()).stream()
            .anyMatch(
                write ->
                    write.mutation != null
                        && write.kind != ContractAccess.Kind.DELETE
                        && write.kind != ContractAccess.Kind.CHECK
                        && !read.selection().matches(write.mutation.value()));
  }

  /// A query finds only documents, and can miss a key that changes meanwhile (trade-off 7).
  private boolean isCoveredByQuery(ContractExchange query, String key) {
    return !query.item(key).values().isEmpty()
        || (!key.startsWith(TableCallHistory.COUNTER_PREFIX)
            && of(key).stream()
                .noneMatch(
                    write ->
                        write.mayHaveWritten()
                            && write.start < query.end()
                            && query.start() < write.end));
  }

  /// Returns the state that a feed has delivered, or null for an item that can precede its first
  /// position, as a restored one does (22).
  private ContractResult.@Nullable Item lastChange(ContractExchange poll, String key) {
    ContractExchange current = poll;
    while (current.result().isOk()
        && current.result().items().stream().noneMatch(item -> item.key().equals(key))) {
      ContractExchange previous = current.basis();
      if (previous == null) {
        long from = current.feedStart();
        return of(key).stream()
                .anyMatch(
                    write -> write.isRestored() || (write.mayHaveWritten() && write.start < from))
            ? null
            : current.item(key);
      }
      current = previous;
    }
    return current.item(key);
  }

  private void link(ContractAccess access) {
    ContractExchange basis = access.call.basis();
    if (basis != null && access.mutation != null) {
      access.basis =
          of(basis).stream()
              .filter(read -> read.item.key().equals(access.item.key()))
              .findFirst()
              .orElse(null);
    }
    if (!access.showsValues()) {
      return;
    }
    writtenValues(access.item).forEach(text -> trace(access, text));
  }

  /// Returns the values of the writes that a result shows. Increments are distinct powers of four,
  /// so each base-4 digit of a sum counts one of them.
  static List<String> writtenValues(ContractResult.Item item) {
    List<String> written = new ArrayList<>();
    for (ContractResult.Value value : item.values()) {
      String text = compact(value.text());
      if (item.key().startsWith(TableCallHistory.COUNTER_PREFIX) && text.matches("\\d{1,18}")) {
        long sum = Long.parseLong(text);
        for (long amount = 1; amount <= sum; amount *= 4) {
          written.addAll(Collections.nCopies((int) (sum / amount % 4), Long.toString(amount)));
        }
      } else {
        written.add(text);
      }
    }
    return written;
  }

  /// Interfaces can differ in the whitespace of a document.
  private static String compact(String text) {
    return text.replace(" ", "").replace("\n", "");
  }

  /// Returns the write of a value.
  Optional<ContractAccess> writeOf(String key, String text) {
    String compact = compact(text);
    return of(key).stream()
        .filter(each -> each.hasValue() && each.value().equals(compact))
        .findFirst();
  }

  private void trace(ContractAccess read, String text) {
    String key = read.item.key();
    ContractAccess write = writeOf(key, text).orElse(null);
    findings.exercised(Guarantee.NO_INVENTED_DATA);
    if (write == null && era.opening() != null) {
      findings.violated(
          List.of(Guarantee.NAMES),
          text + " is neither in the restored backup nor a later write",
          key,
          read.call,
          timeline.table.calls().stream().filter(call -> call.keys().contains(key)).toList());
    } else if (write == null || !write.mayHaveWritten() || write.start > read.end) {
      Guarantee guarantee =
          write != null && write.isListedAsLost
              ? Guarantee.ASYNCHRONOUS_LOSS
              : Guarantee.NO_INVENTED_DATA;
      findings.violated(
          List.of(guarantee),
          text + " was returned, but not written",
          key,
          read.call,
          related(read));
    } else if (read.returned.add(write)) {
      write.transaction.forEach(part -> part.firstSeen = Math.min(part.firstSeen, read.end));
    } else {
      findings.violated(
          List.of(Guarantee.EXACTLY_ONCE),
          text + " was applied twice",
          key,
          read.call,
          related(read));
    }
  }
}
