package dev.gamut.contract.check;

import dev.gamut.contract.driver.ContractFault;
import dev.gamut.contract.driver.ContractResult;
import dev.gamut.contract.driver.Request;
import dev.gamut.contract.history.ContractEnvironment;
import dev.gamut.contract.history.ContractExchange;
import dev.gamut.contract.history.ContractTableSettings;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/// The writes that a `causal` read may have to see (guarantee 9). An absence or a sum does not
/// identify its authors, so an observation can depend on any earlier write of its key.
final class CausalPast {
  private final ContractAccessIndex accesses;
  private final TableSettingsTimeline timeline;
  private final Set<ContractAccess> visited = new HashSet<>();
  private final Set<ContractAccess> writes = new HashSet<>();

  private CausalPast(ContractAccessIndex accesses) {
    this.accesses = accesses;
    timeline = accesses.era.timeline();
  }

  /// Returns whether a call may fail because it cannot reach one of these writes (trade-off 3).
  static boolean mayBeUnreachable(
      ContractExchange call, ContractAccessIndex accesses, List<ContractFault> faults) {
    CausalPast past = new CausalPast(accesses);
    if (call.request() instanceof Request.Read read
        && read.level().equals("causal")
        && !past.timeline.mustBe(call, ContractTableSettings::isOrdered)) {
      past.addSessionBefore(call);
    }
    return past.writes.stream().anyMatch(write -> past.mayMiss(call, write, faults));
  }

  private void addSessionBefore(ContractExchange call) {
    timeline
        .sessionBefore(call)
        .flatMap(earlier -> accesses.of(earlier).stream())
        .forEach(this::add);
  }

  private void add(ContractAccess access) {
    if (!visited.add(access)) {
      return;
    }
    boolean observes =
        access.kind == ContractAccess.Kind.READ || access.showsValues() || access.isConditional();
    for (ContractAccess write : accesses.of(access.item.key())) {
      if (write.mayHaveWritten()
          && (write == access || (observes && write.start < access.call.end()))
          && writes.add(write)) {
        addSessionBefore(write.attempts.getFirst());
        add(write);
      }
    }
  }

  /// The read's own quorum has every write that the table's quorum has acknowledged (4).
  private boolean mayMiss(ContractExchange read, ContractAccess write, List<ContractFault> faults) {
    if (timeline.durability().mayBeDiscarded(write, write.start, read.end())) {
      return true;
    }
    boolean isReachable =
        (write.end < read.start() && !write.isBelowQuorum)
            || timeline.environment.afterQuiet(write.end, ContractEnvironment.CONVERGENCE_NANOS)
                < read.start()
            || (write.item.receipt() instanceof ContractResult.Receipt(_, String node, _)
                && new UninterruptedLinks(faults).connects(node, read.node()));
    return !faults.isEmpty() && !isReachable;
  }
}
