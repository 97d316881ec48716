package dev.gamut.contract.check;

import dev.gamut.base.Text;
import dev.gamut.contract.driver.ContractFault;
import dev.gamut.contract.driver.ContractStatus;
import dev.gamut.contract.driver.Request;
import dev.gamut.contract.history.ContractEnvironment;
import dev.gamut.contract.history.ContractExchange;
import dev.gamut.contract.history.ContractTableSettings;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/// Checks the results of one key against their [PermittedResults], up to the first violation.
final class KeyRules {
  private final String key;
  private final ContractAccessIndex table;
  private final TableSettingsTimeline timeline;
  private final ContractFindings findings;
  private final ExpectedVisibility views;
  private boolean isViolated;

  KeyRules(
      String key,
      ContractAccessIndex table,
      TableSettingsTimeline timeline,
      ContractFindings findings) {
    this.key = key;
    this.table = table;
    this.timeline = timeline;
    this.findings = findings;
    views = new ExpectedVisibility(key, table, timeline);
  }

  /// Checks the key, and returns the bounds of its accesses that belong to counts.
  Map<ContractAccess, PermittedResults> check() {
    Map<ContractAccess, PermittedResults> counted = new HashMap<>();
    long protectedUntil = views.protectedUntil();
    for (ContractAccess access : table.of(key)) {
      if (access.call.end() > protectedUntil) {
        continue;
      }
      if (access.showsValues()) {
        checkValues(access, new PermittedResults(views, access));
      } else if (access.kind == ContractAccess.Kind.READ) {
        counted.put(access, new PermittedResults(views, access));
      } else if (access.isConditional() && (access.isOk() || access.failedCondition())) {
        checkCondition(access, new PermittedResults(views, access));
      }
      ReturnedValueRules.check(access, table, findings);
      if (isViolated) {
        return Map.of();
      }
    }
    if (protectedUntil == ContractEnvironment.NEVER) {
      checkAgreement(counted);
      OrderRules.check(table.of(key), views, findings);
    }
    return counted;
  }

  private void checkValues(ContractAccess read, PermittedResults bounds) {
    read.returned.forEach(value -> checkAllowed(read, value, bounds));
    if (bounds.policy.returnsAll() || read.returned.isEmpty()) {
      checkRequired(read, read.returned, bounds);
    }
    if (bounds.policy == WriteResolutionPolicy.MIXED) {
      bounds
          .latest()
          .filter(value -> !read.returned.contains(value))
          .ifPresent(value -> violated(read, value, List.of(), value.value() + " is missing"));
    } else if (!bounds.policy.returnsAll() && read.returned.size() > 1) {
      violated(read, read, List.of(), "several values were returned");
    }
    countCoverage(read, bounds);
  }

  private void checkAllowed(ContractAccess access, ContractAccess value, PermittedResults bounds) {
    List<Guarantee> reasons = bounds.stale.get(value);
    if (reasons != null) {
      violated(
          access, value, reasons, value.value() + " was seen after it was replaced or had expired");
    }
  }

  private void checkRequired(
      ContractAccess access, Set<ContractAccess> seen, PermittedResults bounds) {
    bounds.required.forEach(
        (value, reason) -> {
          if (!seen.contains(value)) {
            violated(access, value, List.of(reason), value.value() + " is missing");
          }
        });
  }

  private void checkCondition(ContractAccess write, PermittedResults bounds) {
    if (write.guard().isComparison()) {
      if (write.basis == null) {
        return;
      }
      Set<ContractAccess> expected = write.basis.returned;
      if (write.isOk()) {
        expected.forEach(value -> checkAllowed(write, value, bounds));
      } else if (bounds.isExact() && bounds.allowed.equals(expected) && hasOneVersion(write)) {
        violated(write, write, List.of(), "a condition failed on the current version");
      }
    } else if ((write.guard() == Request.Guard.ABSENT) == write.isOk()) {
      checkRequired(write, Set.of(), bounds);
    } else if (bounds.allowed.isEmpty()) {
      violated(
          write,
          write,
          bounds.stale.values().stream().flatMap(List::stream).toList(),
          "a condition found an item that cannot exist");
    }
    countCoverage(write, bounds);
  }

  /// On convergent tables, a plain write can have the version of any attempt (2).
  private boolean hasOneVersion(ContractAccess write) {
    return views.policyUntil(write.end) == WriteResolutionPolicy.ORDERED
        || views.writes.stream().allMatch(each -> each.start > write.end || each.isConditional());
  }

  private void checkAgreement(Map<ContractAccess, PermittedResults> counted) {
    long lastWrite =
        views.writes.stream()
            .mapToLong(write -> write.attempts.getLast().end())
            .max()
            .orElse(ContractEnvironment.NEVER);
    for (ContractExchange command : timeline.commands) {
      if (command.mayHaveRun(Request.Verb.MIGRATE)
          && views.policyUntil(ContractEnvironment.NEVER) == WriteResolutionPolicy.MIXED) {
        // Retaining only the latest sibling is a write that the command requested (10).
        lastWrite =
            Math.max(
                lastWrite, command.result().isOk() ? command.end() : ContractEnvironment.NEVER);
      }
    }
    long converged =
        timeline.environment.afterQuiet(lastWrite, ContractEnvironment.CONVERGENCE_NANOS);
    // A feed ends with the final state (21), but its expirations can arrive later (22).
    boolean mayExpire =
        views.writes.stream()
            .anyMatch(write -> write.earliestExpiry < ContractEnvironment.NEVER / 2);
    List<ContractAccess> reads =
        table.of(key).stream()
            .filter(
                read ->
                    read.showsValues()
                        && read.start > converged
                        && !views.mayReachNoReplica(read)
                        && !(mayExpire && read.call.reads(Request.Path.FEED)))
            .toList();
    for (ContractAccess count : table.of(key)) {
      PermittedResults bounds = counted.get(count);
      if (bounds != null
          && count.start > converged
          && !views.mayReachNoReplica(count)
          && !reads.isEmpty()) {
        bounds.agreeWith(reads.getFirst());
      }
    }
    for (ContractAccess read : reads) {
      if (!Set.copyOf(ContractAccessIndex.writtenValues(read.item))
          .equals(Set.copyOf(ContractAccessIndex.writtenValues(reads.getFirst().item)))) {
        violated(
            read,
            reads.getFirst(),
            List.of(Guarantee.CONVERGENCE),
            "reads disagree after writes stopped");
      }
    }
  }

  private void countCoverage(ContractAccess access, PermittedResults bounds) {
    Set<Guarantee> used = EnumSet.noneOf(Guarantee.class);
    if (bounds.isExact()) {
      bounds.stale.forEach((value, reasons) -> used.addAll(involved(access, value, reasons)));
      bounds.required.forEach(
          (value, reason) -> used.addAll(involved(access, value, List.of(reason))));
    }
    used.forEach(findings::exercised);
    findings.coveredIf(
        !used.isEmpty() && access.guard() == Request.Guard.VALUE,
        ContractCoverageCase.VALUE_CONDITION);
    findings.coveredIf(
        !used.isEmpty() && access.guard() == Request.Guard.FIELDS,
        ContractCoverageCase.FIELD_CONDITION);
    if (!used.isEmpty() && access.call.request() instanceof Request.Read read) {
      findings.count("checks." + Text.label(bounds.policy) + "." + Text.label(read.path()));
      new ContractCoverage(timeline, findings).count(access, read, used);
      if (bounds.stale.keySet().stream().anyMatch(put -> mayReturnFromFirstAttempt(put, access))) {
        findings.covered(ContractCoverageCase.RETRIED_PUT_REPLACED);
      }
    }
  }

  /// Returns whether only the retry of a put was acknowledged, and the fault has ended by a read.
  private boolean mayReturnFromFirstAttempt(ContractAccess put, ContractAccess read) {
    return put.kind == ContractAccess.Kind.PUT
        && put.isOk()
        && put.attempts.getFirst().item(key).status() == ContractStatus.UNKNOWN
        && !timeline.mayBe(put.call, ContractTableSettings::isOrdered)
        && timeline.environment.affecting(read.call).isEmpty();
  }

  /// Adds the guarantees that extend the given ones to this policy, read path and history.
  private Set<Guarantee> involved(
      ContractAccess access, ContractAccess value, List<Guarantee> reasons) {
    Set<Guarantee> all = EnumSet.of(views.policyUntil(access.end).guarantee);
    all.addAll(reasons);
    if (access.call.request() instanceof Request.Read read && read.path() != Request.Path.GET) {
      all.add(
          switch (read.path()) {
            case SNAPSHOT -> Guarantee.SNAPSHOTS;
            case FEED -> Guarantee.CAUGHT_UP;
            default -> Guarantee.EVERY_READ_PATH;
          });
    }
    addIf(all, access.isConditional(), Guarantee.CONDITIONS);
    addIf(all, value.attempts.size() > 1, Guarantee.EXACTLY_ONCE);
    addIf(all, value.transaction.size() > 1, Guarantee.TRANSACTIONS);
    addIf(
        all,
        timeline.initial.ttlMillis() > 0 && timeline.ranBefore(value.start, Request.Verb.ALTER),
        Guarantee.SETTINGS);
    addIf(all, timeline.hadMaintenance(value.start, access.end), Guarantee.MAINTENANCE);
    boolean hadCrash =
        timeline.environment.faults().stream()
            .anyMatch(
                fault ->
                    fault.kind() != ContractFault.Kind.MAINTENANCE
                        && fault.cuts().isEmpty()
                        && fault.overlaps(value.start, access.start));
    addIf(
        all,
        hadCrash,
        timeline.mayBe(value.call, ContractTableSettings::isAsync)
            ? Guarantee.ASYNCHRONOUS_LOSS
            : Guarantee.DURABILITY);
    return all;
  }

  private static void addIf(Set<Guarantee> all, boolean applies, Guarantee guarantee) {
    if (applies) {
      all.add(guarantee);
    }
  }

  private void violated(
      ContractAccess access, ContractAccess other, List<Guarantee> reasons, String message) {
    if (!isViolated) {
      List<ContractExchange> related = new ArrayList<>(table.related(access));
      related.add(other.call);
      if (reasons.contains(Guarantee.NO_GOING_BACK)) {
        table.of(key).stream()
            .filter(read -> read.start > other.start && views.demand(read).isFinal())
            .forEach(read -> related.add(read.call));
      }
      findings.violated(involved(access, other, reasons), message, key, access.call, related);
    }
    isViolated = true;
  }
}
