package dev.gamut.contract.check;

import dev.gamut.contract.driver.ContractFault;
import dev.gamut.contract.driver.ContractStatus;
import dev.gamut.contract.driver.Request;
import dev.gamut.contract.history.AuxiliaryTable;
import dev.gamut.contract.history.ContractEnvironment;
import dev.gamut.contract.history.ContractExchange;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/// Checks exclusion, tokens, queue order and expiration of one lock (guarantee 28).
final class LockRules {
  private final TableSettingsTimeline timeline;
  private final ContractFindings findings;
  private final List<ContractExchange> requests;
  private final List<ContractExchange> grants;

  /// For each grant, the other grants whose leases were still valid when it returned.
  private final Map<ContractExchange, List<ContractExchange>> holders = new HashMap<>();

  LockRules(TableSettingsTimeline timeline, ContractFindings findings) {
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
    for (ContractExchange earlier : grants) {
      grants.stream()
          .filter(later -> earlier.end() < later.start())
          .forEach(
              later ->
                  require(
                      token(earlier) < token(later), "the token did not increase", later, earlier));
    }
    requests.forEach(this::checkExpiration);
    for (ContractExchange call : timeline.table.calls()) {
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

  private void checkExclusion(ContractExchange grant, long heldUntil, ContractExchange evidence) {
    long validUntil =
        timeline.commands.stream()
            .filter(
                each ->
                    each.requests(Request.Verb.REVOKE_LOCK)
                        && each.option("token").equals(grant.result().token()))
            .mapToLong(ContractExchange::start)
            .reduce(heldUntil, Math::min);
    for (ContractExchange next : grants) {
      if (token(next) < token(grant) || next.start() == grant.start()) {
        continue;
      }
      List<ContractExchange> others = holders.computeIfAbsent(next, _ -> new ArrayList<>());
      if (next.end() <= validUntil) {
        others.add(grant);
      }
      findings.coveredIf(!others.isEmpty(), ContractCoverageCase.SEMAPHORE);
      findings.coveredIf(
          validUntil < next.end() && next.end() < heldUntil, ContractCoverageCase.REVOKED_LOCK);
      require(
          others.size() < permits(next),
          "the lock had more holders than permits",
          Stream.concat(
                  Stream.of(next.end() > evidence.end() ? next : evidence, next), others.stream())
              .toArray(ContractExchange[]::new));
    }
  }

  private static int permits(ContractExchange grant) {
    return switch (grant.request()) {
      case Request.Acquire acquire -> acquire.permits();
      case Request.Command command ->
          Integer.parseInt(command.options().getOrDefault("permits", "1"));
      default -> 1;
    };
  }

  /// A lock that no client has requested for 30 seconds without faults is free.
  private void checkExpiration(ContractExchange request) {
    if (requests.stream()
        .allMatch(
            other ->
                other.start() == request.start()
                    || other.start() > request.end()
                    || timeline.environment.afterQuiet(
                            other.end(), ContractEnvironment.CONVERGENCE_NANOS)
                        < request.start())) {
      require(
          request.result().status() != ContractStatus.CONDITION_FAILED,
          "an abandoned lock did not expire",
          request);
    }
  }

  private void checkQueue(ContractExchange listing) {
    List<ContractExchange> queue =
        listing.result().items().stream()
            .flatMap(waiter -> waiting(waiter.key(), listing).stream())
            .toList();
    for (int i = 0; i < queue.size(); i++) {
      ContractExchange waiter = queue.get(i);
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
  private Optional<ContractExchange> waiting(String driver, ContractExchange listing) {
    List<ContractExchange> candidates =
        requests.stream()
            .filter(
                each ->
                    each.driver().equals(driver)
                        && each.start() < listing.end()
                        && listing.start()
                            < each.end()
                                + (each.result().isOk() ? 0 : ContractEnvironment.RECOVERY_NANOS))
            .toList();
    return candidates.stream()
        .filter(each -> candidates.size() == 1 && each.result().isOk() && canRenew(each))
        .findFirst();
  }

  /// The claim of a waiter that cannot reach a quorum expires like an abandoned one.
  private boolean canRenew(ContractExchange waiter) {
    List<ContractFault> faults = timeline.environment.affecting(waiter);
    return faults.isEmpty()
        || new QuorumConnectivity(timeline, waiter, faults).reaches(AuxiliaryTable.LOCKS);
  }

  private void require(boolean holds, String message, ContractExchange... calls) {
    findings.require(holds, Guarantee.LOCKS, message, "", calls);
  }

  private static long token(ContractExchange grant) {
    return Long.parseLong(grant.result().token());
  }
}
