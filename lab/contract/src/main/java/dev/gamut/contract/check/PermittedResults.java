package dev.gamut.contract.check;

import dev.gamut.contract.driver.Request;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/// The results that the guarantees permit for one access.
final class PermittedResults {
  /// The values that the access can return.
  final Set<ContractAccess> allowed = new LinkedHashSet<>();

  /// The values that the access must not return, and why.
  final Map<ContractAccess, List<Guarantee>> stale = new LinkedHashMap<>();

  /// The values that must be returned or, if the policy picks a winner, rule out an empty result.
  final Map<ContractAccess, Guarantee> required = new LinkedHashMap<>();

  final WriteResolutionPolicy policy;

  private final ExpectedVisibility views;
  private final ExpectedVisibility.View view;
  private final ContractAccess access;
  private final List<ContractAccess> may;

  PermittedResults(ExpectedVisibility views, ContractAccess access) {
    this.views = views;
    this.access = access;
    view = views.of(access);
    policy = views.policyUntil(access.end);
    may =
        views.writes.stream()
            .filter(
                write ->
                    write.start < access.end
                        && (write != access || write.kind == ContractAccess.Kind.INCREMENT))
            .toList();
    Set<ContractAccess> removable = removable();
    for (ContractAccess value : may) {
      if (!value.hasValue()) {
        continue;
      }
      List<Guarantee> reasons = whyStale(value, removable);
      if (reasons.isEmpty()) {
        allowed.add(value);
      } else {
        stale.put(value, reasons);
      }
      Guarantee reason = value == access ? Guarantee.COUNTERS : view.must().get(value);
      if (reason != null && !removable.contains(value) && !view.gone().containsKey(value)) {
        required.put(value, reason);
      }
    }
  }

  /// Narrows the bounds to the result of another read after convergence (10).
  void agreeWith(ContractAccess read) {
    allowed.retainAll(read.returned);
    read.returned.forEach(value -> required.putIfAbsent(value, Guarantee.CONVERGENCE));
  }

  /// Returns whether only one result is permitted.
  boolean isExact() {
    return allowed.isEmpty()
        || (policy.returnsAll()
            ? required.size() == allowed.size()
            : allowed.size() == 1 && !required.isEmpty());
  }

  /// Returns whether the values that the access returned lie within the bounds.
  boolean permitsResult() {
    return allowed.containsAll(access.returned)
        && (access.returned.containsAll(required.keySet())
            || (!policy.returnsAll() && !access.returned.isEmpty()));
  }

  /// Returns the value that every policy returns, because it was written after all else had ended.
  Optional<ContractAccess> latest() {
    return view.must().keySet().stream()
        .filter(
            value ->
                value.hasValue()
                    && value.earliestExpiry > access.end
                    && may.stream()
                        .allMatch(
                            other ->
                                other == value
                                    || (other.kind != ContractAccess.Kind.DROP
                                        && views.isLater(value, other))))
        .findFirst();
  }

  private List<Guarantee> whyStale(ContractAccess value, Set<ContractAccess> removable) {
    List<Guarantee> gone = view.gone().get(value);
    // A feed can deliver an expiration after other reads have observed it (22).
    boolean mayExpireLater =
        access.call.reads(Request.Path.FEED)
            && value.earliestExpiry < access.end
            && view.must().keySet().stream()
                .filter(write -> !write.maySkipAsExpired(value))
                .allMatch(write -> views.certainlyReplaces(write, value) == null);
    if (gone != null && !mayExpireLater) {
      return gone;
    }
    if (value.latestExpiry < access.start && !access.call.reads(Request.Path.FEED)) {
      return List.of(Guarantee.TTL);
    }
    for (ContractAccess other : access.returned) {
      Guarantee reason = views.certainlyReplaces(other, value);
      if (reason != null && access.returned.contains(value)) {
        return List.of(reason);
      }
    }
    if (policy == WriteResolutionPolicy.ADD_WINS) {
      for (Map.Entry<ContractAccess, Guarantee> seen : view.must().entrySet()) {
        ContractAccess put = seen.getKey();
        if (put.hasValue() && views.isLater(put, value) && !removable.contains(put)) {
          return List.of(seen.getValue());
        }
      }
    }
    return List.of();
  }

  /// Returns the writes that can be in the view without contributing to the result.
  private Set<ContractAccess> removable() {
    Set<ContractAccess> removable = new LinkedHashSet<>(may);
    removable.removeIf(write -> write.hasValue() && write.earliestExpiry > access.end);
    if (!policy.returnsAll() && policy != WriteResolutionPolicy.ADD_WINS) {
      boolean canWin =
          removable.stream()
              .anyMatch(
                  last ->
                      view.must().keySet().stream()
                          .allMatch(write -> views.certainlyReplaces(write, last) == null));
      return canWin ? new LinkedHashSet<>(may) : Set.of();
    }
    Collection<ContractAccess> replacing = policy.returnsAll() ? may : removable;
    boolean hasGrown = true;
    while (hasGrown) {
      hasGrown =
          removable.addAll(
              may.stream()
                  .filter(
                      value ->
                          replacing.stream()
                              .anyMatch(write -> views.possiblyReplaces(policy, write, value)))
                  .toList());
    }
    return removable;
  }
}
