package dev.gamut.contract.check;

import dev.gamut.contract.driver.Fault;
import dev.gamut.contract.driver.Request;
import dev.gamut.contract.driver.Status;
import dev.gamut.contract.history.Auxiliary;
import dev.gamut.contract.history.Environment;
import dev.gamut.contract.history.Exchange;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/// Checks exclusion, tokens, queue order and expiration of one lock (guarantee 28).
final class LockRules {
  private final Timeline timeline;
  private final Findings findings;
  private final List<Exchange> requests;
  private final List<Exchange> grants;

  /// For each grant, the other grants whose leases were still valid when it returned.
  private final Map<Exchange, List<Exchange>> holders = new HashMap<>();

  LockRules(Timeline timeline, Findings findings) {
    this.timeline = timeline;
    this.findings = findings;
    requests =
        timeline.table.calls().stream()
            .filter(
                call ->
                    call.request() instanceof Request.Acquire
                        || call.requests(Request.Verb.ABANDON_LOCK))
            .toList();
    grants = requests.stream().filter(call -> call.result().isOk()).toList();
  }

  void check() {
    for (Exchange earlier : grants) {
      grants.stream()
          .filter(later -> earlier.end() < later.start())
          .forEach(
              later ->
                  require(
                      token(earlier) < token(later), "the token did not increase", later, earlier));
    }
    requests.forEach(this::checkExpiration);
    for (Exchange call : timeline.table.calls()) {
      if (!call.result().isOk()) {
        continue;
      }
      if (call.request() instanceof Request.Release && call.basis() != null) {
        checkExclusion(call.basis(), call.start(), call);
      } else if (call.requests(Request.Verb.ABANDON_LOCK)) {

        checkExclusion(
            call, call.start() + Long.parseLong(call.option("leaseMillis")) * 1_000_000, call);
      } else if (call.requests(Request.Verb.LIST_WAITERS)) {
        checkQueue(call);
      }
    }
  }

  private void checkExclusion(Exchange grant, long heldUntil, Exchange evidence) {
    long validUntil =
        timeline.commands.stream()
            .filter(
                each ->
                    each.requests(Request.Verb.REVOKE_LOCK)
                        && each.option("token").equals(grant.result().token()))
            .mapToLong(Exchange::start)
            .reduce(heldUntil, Math::min);
    for (Exchange next : grants) {
      if (token(next) < token(grant) || next.start() == grant.start()) {
        continue;
      }
      List<Exchange> others = holders.computeIfAbsent(next, _ -> new ArrayList<>());
      if (next.end() <= validUntil) {
        others.add(grant);
      }
      findings.coveredIf(!others.isEmpty(), Situation.SEMAPHORE);
      findings.coveredIf(validUntil < next.end() && next.end() < heldUntil, Situation.REVOKED_LOCK);
      require(
          others.size() < permits(next),
          "the lock had more holders than permits",
          Stream.concat(
                  Stream.of(next.end() > evidence.end() ? next : evidence, next), others.stream())
              .toArray(Exchange[]::new));
    }
  }

  private static int permits(Exchange grant) {
    return switch (grant.request()) {
      case Request.Acquire acquire -> acquire.permits();
      case Request.Command command ->
          Integer.parseInt(command.options().getOrDefault("permits", "1"));
      default -> 1;
    };
  }

  /// A lock that no client has requested for 30 seconds without faults is free.
  private void checkExpiration(Exchange request) {
    if (requests.stream()
        .allMatch(
            other ->
                other.start() == request.start()
                    || other.start() > request.end()
                    || timeline.environment.afterQuiet(other.end(), Environment.CONVERGENCE_NANOS)
                        < request.start())) {
      require(
          request.result().status() != Status.CONDITION_FAILED,
          "an abandoned lock did not expire",
          request);
    }
  }

  private void checkQueue(Exchange listing) {
    List<Exchange> queue =
        listing.result().items().stream()
            .flatMap(waiter -> waiting(waiter.key(), listing).stream())
            .toList();
    for (int i = 0; i < queue.size(); i++) {
      Exchange waiter = queue.get(i);
      Stream.concat(
              queue.stream().skip(i + 1L),
              grants.stream().filter(later -> later.start() > listing.end()))
          .forEach(
              later ->
                  require(
                      token(waiter) <= token(later),
                      "a waiter was overtaken",
                      waiter,
                      listing,
                      later));
    }
  }

  /// Returns the granted request that a listing shows, if no other request can be meant.
  private Optional<Exchange> waiting(String driver, Exchange listing) {
    List<Exchange> candidates =
        requests.stream()
            .filter(
                each ->
                    each.driver().equals(driver)
                        && each.start() < listing.end()
                        && listing.start()
                            < each.end() + (each.result().isOk() ? 0 : Environment.RECOVERY_NANOS))
            .toList();
    return candidates.stream()
        .filter(each -> candidates.size() == 1 && each.result().isOk() && canRenew(each))
        .findFirst();
  }

  /// The claim of a waiter that cannot reach a quorum expires like an abandoned one.
  private boolean canRenew(Exchange waiter) {
    List<Fault> faults = timeline.environment.affecting(waiter);
    return faults.isEmpty() || new Quorums(timeline, waiter, faults).reaches(Auxiliary.LOCKS);
  }

  private void require(boolean holds, String message, Exchange... calls) {
    findings.require(holds, Guarantee.LOCKS, message, "", calls);
  }

  private static long token(Exchange grant) {
    return Long.parseLong(grant.result().token());
  }
}
