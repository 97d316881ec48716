package dev.gamut.contract.check;

import dev.gamut.contract.driver.ContractResult;
import dev.gamut.contract.driver.Request;
import dev.gamut.contract.history.ContractEnvironment;
import dev.gamut.contract.history.ContractExchange;
import dev.gamut.contract.history.ContractTableSettings;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Computes what each access of one key must see, and what each write replaces.
final class ExpectedVisibility {
  /// The lower bound of a view, with the guarantees from which each element follows.
  ///
  /// @param must the writes that the view contains
  /// @param gone the writes that are certainly replaced in the view
  record View(Map<ContractAccess, Guarantee> must, Map<ContractAccess, List<Guarantee>> gone) {}

  final List<ContractAccess> writes;
  private final String key;
  private final long firstWrite;

  private final Map<ContractAccess, List<WriteResolutionPolicy>> policies = new HashMap<>();
  private final List<ContractAccess> accesses;
  private final ContractAccessIndex table;
  private final TableSettingsTimeline timeline;
  private final ContractEnvironment environment;
  private final Map<ContractAccess, VisibilityRequirement> demands = new HashMap<>();
  private final Map<ContractAccess, View> views = new HashMap<>();
  private final Map<ContractAccess, Set<ContractAccess>> absences = new HashMap<>();

  ExpectedVisibility(String key, ContractAccessIndex table, TableSettingsTimeline timeline) {
    this.table = table;
    this.timeline = timeline;
    environment = timeline.environment;
    this.key = key;
    accesses = table.of(key);
    writes = accesses.stream().filter(ContractAccess::mayHaveWritten).toList();

    firstWrite =
        writes.stream()
            .filter(write -> write.mutation != null)
            .mapToLong(write -> write.start)
            .min()
            .orElse(ContractEnvironment.NEVER);
  }

  /// Returns the time until which guarantee 26 protects every write of the key.
  long protectedUntil() {
    return writes.stream()
        .mapToLong(write -> timeline.durability().protectedUntil(write.call))
        .min()
        .orElse(ContractEnvironment.NEVER);
  }

  /// Returns the policy of the key from its first write until a time.
  WriteResolutionPolicy policyUntil(long time) {
    List<WriteResolutionPolicy> all = policies(timeline.settings(firstWrite, time));
    return all.size() == 1 ? all.getFirst() : WriteResolutionPolicy.MIXED;
  }

  private List<WriteResolutionPolicy> policies(List<ContractTableSettings> settings) {
    return settings.stream().map(each -> WriteResolutionPolicy.of(each, key)).distinct().toList();
  }

  /// Returns the policies under which an access may have been served.
  private List<WriteResolutionPolicy> policies(ContractAccess access) {
    return policies.computeIfAbsent(access, _ -> policies(timeline.settings(access)));
  }

  VisibilityRequirement demand(ContractAccess access) {
    return demands.computeIfAbsent(access, _ -> VisibilityRequirement.of(access, timeline));
  }

  /// Returns what an access must see, whatever its result.
  View of(ContractAccess access) {
    View view = views.get(access);
    if (view == null) {
      view = new View(new LinkedHashMap<>(), new LinkedHashMap<>());
      views.put(access, view);
      if (access.guard() != Request.Guard.CONTEXT) {
        addObservations(access, view);
        addPreceding(access, view);
      } else if (access.basis != null) {
        inherit(access.basis, view, Guarantee.WRITES_HAVE_VIEWS);
      }
      addReplaced(view);
    }
    return view;
  }

  private void addObservations(ContractAccess access, View view) {
    VisibilityRequirement demand = demand(access);
    boolean seesSession = demand.seesSession() && !mayProceedWithoutPast(access);
    for (ContractAccess earlier : accesses) {
      if (earlier.end >= access.start || !earlier.isOk()) {
        continue;
      }
      if (seesSession && inSameSession(earlier, access)) {
        inherit(earlier, view, Guarantee.SESSIONS);
      } else if (demand.isCausal()
          && !mayBeUntracked(earlier)
          && table.causalPast(access.call).contains(earlier.call.start())) {
        inherit(earlier, view, Guarantee.CAUSALITY);
      } else if (earlier.showsValues()
          && earlier.end < demand.horizon()
          && demand.scope() == VisibilityRequirement.Scope.ALL
          && demand(earlier).isFinal()) {
        inherit(earlier, view, Guarantee.NO_GOING_BACK);
      }
    }
  }

  /// The formats of 0.5.0 do not pass on a causal past that has fewer than W copies. Guarantee 4
  /// covers the other writes.
  private boolean mayBeUntracked(ContractAccess earlier) {
    return environment.isUpgrading(earlier.call)
        && !timeline.mustBe(earlier.call, ContractTableSettings::isOrdered);
  }

  /// Trade-off 3: these writes to a convergent table succeed without a past that no longer exists.
  private boolean mayProceedWithoutPast(ContractAccess write) {
    return (write.kind == ContractAccess.Kind.INCREMENT
            || (write.isConditional() && !VisibilityRequirement.isStrong(write.receiptLevel())))
        && !timeline.mustBe(write.call, ContractTableSettings::isOrdered)
        && table.mayHaveLostPast(write.call);
  }

  private static boolean inSameSession(ContractAccess one, ContractAccess other) {
    return one.call.session() != 0 && one.call.session() == other.call.session();
  }

  private void inherit(ContractAccess earlier, View view, Guarantee reason) {
    if (earlier.mayHaveWritten()) {
      view.must.merge(earlier, reason, ExpectedVisibility::preferSession);
    }
    if (earlier.showsValues()) {
      earlier.returned.forEach(
          write -> view.must.merge(write, reason, ExpectedVisibility::preferSession));
      absent(earlier).forEach(write -> view.gone.putIfAbsent(write, List.of(reason)));
    }
  }

  private static Guarantee preferSession(Guarantee first, Guarantee second) {
    return first == Guarantee.SESSIONS || first == Guarantee.CAUSALITY ? first : second;
  }

  private void addPreceding(ContractAccess access, View view) {
    VisibilityRequirement demand = demand(access);
    boolean isReadAll = access.call.reads(Request.Path.READ_ALL);
    boolean isMoment =
        (isReadAll || access.call.reads(Request.Path.SNAPSHOT))
            && timeline.mustBe(access.call, each -> each.isOrdered() && !each.isLocal());
    List<ContractAccess> shown =
        isMoment
            ? table.of(access.call).stream().flatMap(read -> read.returned.stream()).toList()
            : List.of();
    for (ContractAccess write : writes) {
      if (write.isRestored()) {
        view.must.putIfAbsent(write, Guarantee.NAMES);
      } else if (write.kind == ContractAccess.Kind.DROP) {
        if (timeline.governs(write.call, access.attempts.getFirst())
            || (write.end < demand.horizon()
                && demand.scope() != VisibilityRequirement.Scope.CONDITIONAL
                && !timeline.mayHaveExemptQuorum(write.call, access.call))) {
          view.must.put(write, Guarantee.NAMES);
        }
      } else if (write.end < demand.horizon()
          && (!write.isBelowQuorum
              || (write.isConditional()
                  && (access.isConditional()
                      || access.receiptLevel().equals("linearizable")
                      || (access.call.readsEverySite() && !timeline.isBelowQuorum(write.call)))))
          && isInScope(write, access)) {
        view.must.merge(write, demand.reason(), ExpectedVisibility::preferSession);
      } else if (hasConverged(write, access.start) && !mayReachNoReplica(access)) {
        view.must.putIfAbsent(write, Guarantee.CONVERGENCE);
      } else if (write.transaction.size() > 1 && write.firstSeen < demand.horizon()) {
        view.must.putIfAbsent(write, Guarantee.TRANSACTIONS);
      } else if (shown.stream()
          .anyMatch(other -> write.end < other.start || other.transaction.contains(write))) {
        view.must.putIfAbsent(write, isReadAll ? Guarantee.TRANSACTIONS : Guarantee.SNAPSHOTS);
      }
    }
  }

  private boolean hasConverged(ContractAccess write, long time) {
    return environment.afterQuiet(write.end, ContractEnvironment.CONVERGENCE_NANOS) < time;
  }

  /// The handoff nodes of a sloppy table form a quorum (30, trade-off 10), but store no converged
  /// writes. Returns whether a fault may have separated the serving node from all replicas.
  boolean mayReachNoReplica(ContractAccess access) {
    return timeline.mayBe(access.call, ContractTableSettings::isSloppy)
        && access.attempts.stream().anyMatch(this::mayReachNoReplica);
  }

  private boolean mayReachNoReplica(ContractExchange call) {
    ContractResult.Receipt receipt = call.item(key).receipt();
    String node = receipt == null ? call.node() : receipt.node();
    UninterruptedLinks links = new UninterruptedLinks(environment.affecting(call));
    return !links.faults().isEmpty()
        && new QuorumConnectivity(timeline, call, links.faults())
            .placements.stream()
                .flatMap(command -> command.result().items().stream())
                .map(
                    replicas ->
                        replicas.values().stream()
                            .filter(replica -> replica.version().isEmpty())
                            .map(ContractResult.Value::text)
                            .toList())
                .anyMatch(
                    replicas -> !replicas.contains(node) && !links.reaches(node, replicas, 1));
  }

  private boolean isInScope(ContractAccess write, ContractAccess access) {
    return switch (demand(access).scope()) {
      case ALL -> true;
      case CONDITIONAL ->
          write.isConditional()
              && !timeline.mayBe(access.call, ContractTableSettings::isMultiLeader);
      case SAME_SITE ->
          site(write) != null
              && Objects.equals(site(write), site(access))
              && (access.kind == ContractAccess.Kind.READ || stayedInSite(access));
    };
  }

  /// A write that was attempted in several sites has the view of any one of them (2).
  private boolean stayedInSite(ContractAccess write) {
    return write.attempts.stream()
        .allMatch(call -> environment.siteOf(call.node()).equals(site(write)));
  }

  /// Without a receipt, the site is known only if the client had no reason to leave its own.
  private @Nullable String site(ContractAccess access) {
    ContractResult.Receipt receipt = access.item.receipt();
    if (receipt != null) {
      return environment.siteOf(receipt.node());
    }
    return environment.affecting(access.call).isEmpty()
        ? environment.siteOf(access.call.node())
        : null;
  }

  private void addReplaced(View view) {
    view.must.forEach(
        (write, reason) -> {
          for (ContractAccess older : writes) {
            Guarantee cause = certainlyReplaces(write, older);
            if (cause != null) {
              view.gone.put(older, List.of(reason, cause));
            }
          }
        });
  }

  /// Returns the values that a read showed to be replaced for good.
  private Set<ContractAccess> absent(ContractAccess read) {
    Set<ContractAccess> absent = absences.get(read);
    if (absent == null) {
      View view = of(read);
      absent = new LinkedHashSet<>(view.gone.keySet());
      // A hidden value can reappear (15), as can an expired one on a node with a slower clock (18).
      boolean mayBeHidden =
          policies(read).contains(WriteResolutionPolicy.ADD_WINS) && !read.returned.isEmpty();
      boolean mayBeSkewed =
          !timeline.mustBe(read.call, ContractTableSettings::isOrdered)
              && writes.stream()
                  .anyMatch(
                      write -> write.earliestExpiry < read.end && read.start < write.latestExpiry);
      for (ContractAccess write : view.must.keySet()) {
        if (!mayBeHidden && !mayBeSkewed && !mayWinAgain(write, read.start)) {
          absent.add(write);
        }
      }
      absent.removeIf(write -> !write.hasValue() || read.returned.contains(write));
      absences.put(read, absent);
    }
    return absent;
  }

  /// Under last-writer-wins, a write can have the time of any of its attempts (2).
  private boolean mayWinAgain(ContractAccess write, long time) {
    return policies(write).contains(WriteResolutionPolicy.LAST_WRITER_WINS)
        ? write.lastAttempt > time
        : mayHaveUnlinkedAttempts(write);
  }

  /// The item format of 0.5.0 does not link the attempts of a put that a fault made its client
  /// retry.
  private boolean mayHaveUnlinkedAttempts(ContractAccess write) {
    return environment.isUpgrading(write.call)
        && write.kind == ContractAccess.Kind.PUT
        && !write.isConditional()
        && !timeline.mustBe(write.call, ContractTableSettings::isOrdered)
        && environment.affecting(write.call).stream()
            .anyMatch(fault -> fault.overlaps(write.start, write.call.end()));
  }

  /// Returns the guarantee by which a write replaces another one, or null if it need not.
  @Nullable Guarantee certainlyReplaces(ContractAccess write, ContractAccess older) {
    if (older.start >= write.start || write.kind == ContractAccess.Kind.INCREMENT) {
      return null;
    }
    if (write.kind == ContractAccess.Kind.DROP || older.kind == ContractAccess.Kind.DROP) {
      return Math.min(effectiveBy(older), older.firstSeen) < write.start ? Guarantee.NAMES : null;
    }
    Guarantee reason = null;
    for (WriteResolutionPolicy policy : policies(write)) {
      reason = replacesUnder(policy, write, older);
      if (reason == null) {
        break;
      }
    }
    return reason;
  }

  private @Nullable Guarantee replacesUnder(
      WriteResolutionPolicy policy, ContractAccess write, ContractAccess older) {
    if (policy == WriteResolutionPolicy.ORDERED) {
      return Math.min(older.end, older.firstSeen) < write.start ? policy.guarantee : null;
    }
    // On a convergent table, a value that has expired on one clock can be read on another (18).
    if (write.maySkipAsExpired(older)
        || mayWinAgain(older, write.start)
        || (policy == WriteResolutionPolicy.SIBLINGS && isPlainPut(write))) {
      return null;
    }
    Guarantee seen = of(write).must.get(older);
    if (policy == WriteResolutionPolicy.LAST_WRITER_WINS) {
      // Trade-off 2: a range delete writes nothing for a key whose value it does not see.
      if (isLater(write, older) && (seen != null || !write.isOfRangeDelete())) {
        return policy.guarantee;
      }
      return seen == Guarantee.SESSIONS || write.guard() != Request.Guard.NONE ? seen : null;
    }
    return seen;
  }

  /// Returns whether a write has a later timestamp than another one on every clock.
  boolean isLater(ContractAccess write, ContractAccess older) {
    return older.lastAttempt + environment.skewNanos() < write.start;
  }

  /// Returns whether a write can have replaced a value, under siblings, add-wins or counters.
  boolean possiblyReplaces(
      WriteResolutionPolicy policy, ContractAccess write, ContractAccess value) {
    if (write == value
        || write.kind == ContractAccess.Kind.INCREMENT
        || (policy == WriteResolutionPolicy.SIBLINGS && isPlainPut(write))) {
      return false;
    }
    if (policy == WriteResolutionPolicy.ADD_WINS && write.kind == ContractAccess.Kind.PUT) {
      // A put that merely loses to an earlier one reappears when that one is removed (15).
      return value.start < write.lastAttempt;
    }
    ContractAccess basis = write.basis;
    if (write.guard() == Request.Guard.CONTEXT && basis != null) {
      return policy == WriteResolutionPolicy.ADD_WINS
          ? value.start < basis.end
          : basis.returned.contains(value);
    }
    return value.start < effectiveBy(write);
  }

  private long effectiveBy(ContractAccess write) {
    return write.kind == ContractAccess.Kind.DROP ? timeline.inForce(write.call) : write.end;
  }

  private static boolean isPlainPut(ContractAccess write) {
    return write.kind == ContractAccess.Kind.PUT && write.guard() == Request.Guard.NONE;
  }
}
