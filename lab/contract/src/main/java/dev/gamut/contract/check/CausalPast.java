package dev.gamut.contract.check;

import dev.gamut.contract.driver.Fault;
import dev.gamut.contract.driver.Request;
import dev.gamut.contract.driver.Result;
import dev.gamut.contract.history.Environment;
import dev.gamut.contract.history.Exchange;
import dev.gamut.contract.history.Settings;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/// The writes that a `causal` read may have to see (guarantee 9). An absence or a sum does not
/// identify its authors, so an observation can depend on any earlier write of its key.
final class CausalPast {
  private final Accesses accesses;
  private final Timeline timeline;
  private final Set<Access> visited = new HashSet<>();
  private final Set<Access> writes = new HashSet<>();

  private CausalPast(Accesses accesses) {
    this.accesses = accesses;
    timeline = accesses.era.timeline();
  }

  /// Returns whether a call may fail because it cannot reach one of these writes (trade-off 3).
  static boolean mayBeUnreachable(Exchange call, Accesses accesses, List<Fault> faults) {
    CausalPast past = new CausalPast(accesses);
    if (call.request() instanceof Request.Read read
        && read.level().equals("causal")
        && !past.timeline.mustBe(call, Settings::isOrdered)) {
      past.addSessionBefore(call);
    }
    return past.writes.stream().anyMatch(write -> past.mayMiss(call, write, faults));
  }

  private void addSessionBefore(Exchange call) {
    timeline
        .sessionBefore(call)
        .flatMap(earlier -> accesses.of(earlier).stream())
        .forEach(this::add);
  }

  private void add(Access access) {
    if (!visited.add(access)) {
      return;
    }
    boolean observes =
        access.kind == Access.Kind.READ || access.showsValues() || access.isConditional();
    for (Access write : accesses.of(access.item.key())) {
      if (write.mayHaveWritten()
          && (write == access || (observes && write.start < access.call.end()))
          && writes.add(write)) {
        addSessionBefore(write.attempts.getFirst());
        add(write);
      }
    }
  }

  /// The read's own quorum has every write that the table's quorum has acknowledged (4).
  private boolean mayMiss(Exchange read, Access write, List<Fault> faults) {
    if (timeline.durability().mayBeDiscarded(write, write.start, read.end())) {
      return true;
    }
    boolean isReachable =
        (write.end < read.start() && !write.isBelowQuorum)
            || timeline.environment.afterQuiet(write.end, Environment.CONVERGENCE_NANOS)
                < read.start()
            || (write.item.receipt() instanceof Result.Receipt(_, String node, _)
                && new Links(faults).connects(node, read.node()));
    return !faults.isEmpty() && !isReachable;
  }
}
