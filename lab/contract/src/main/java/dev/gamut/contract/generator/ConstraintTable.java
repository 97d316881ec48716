package dev.gamut.contract.generator;

import dev.gamut.contract.driver.ContractIndex;
import dev.gamut.contract.driver.ContractStatus;
import dev.gamut.contract.driver.ContractTarget;
import dev.gamut.contract.driver.DocumentRequest;
import dev.gamut.contract.driver.DocumentResult;
import dev.gamut.contract.driver.Driver;
import dev.gamut.contract.history.DocumentCall;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;

/// The table of a constraint test: its groups, indexes and recorded calls. Thread-safe.
final class ConstraintTable {
  /// These limits bound the checker's search for a serial order of a group.
  private static final int CALLS_PER_GROUP = 40;

  private static final int UNKNOWN_PER_GROUP = 3;

  /// Sends and records commands.
  final ScratchTable commands;

  final ContractTarget target;

  /// Whether the table is range-partitioned throughout the run.
  final boolean isAlwaysOrdered;

  /// The indexes that can be queried.
  final List<ContractIndex> ready = new CopyOnWriteArrayList<>();

  /// Whether writes avoid duplicates, so that the build of the unique index finds none.
  volatile boolean avoidsDuplicates;

  private final List<DocumentCall> calls = new ArrayList<>();
  private int group;
  private int groupCalls;
  private int groupUnknown;
  private int running;
  private boolean isPaused;

  ConstraintTable(ScratchTable commands, boolean isAlwaysOrdered) {
    this.commands = commands;
    this.isAlwaysOrdered = isAlwaysOrdered;
    target = commands.target;
  }

  String name() {
    return commands.names.getFirst();
  }

  /// Returns the group that all workers currently use. Earlier groups have lower numbers.
  synchronized int group() {
    if (groupCalls >= CALLS_PER_GROUP || groupUnknown >= UNKNOWN_PER_GROUP) {
      group++;
      groupCalls = 0;
      groupUnknown = 0;
    }
    return group;
  }

  /// Runs a step of a worker, unless the workers are paused.
  void unlessPaused(Runnable step) {
    synchronized (this) {
      if (isPaused) {
        return;
      }
      running++;
    }
    try {
      step.run();
    } finally {
      synchronized (this) {
        running--;
      }
    }
  }

  /// Pauses or resumes the workers, and returns whether none is running.
  synchronized boolean setPaused(boolean pauses) {
    isPaused = pauses;
    return running == 0;
  }

  /// Sends a request through a random driver that supports it.
  DocumentResult callAny(DocumentRequest request, ContractRandomChoices draws) {
    List<Driver> drivers = new ArrayList<>(target.drivers());
    DocumentResult result = DocumentResult.UNSUPPORTED;
    target.beforeCall();
    while (result.status() == ContractStatus.UNSUPPORTED && !drivers.isEmpty()) {
      result = call(drivers.remove(draws.below(drivers.size())), request);
    }
    return result;
  }

  DocumentResult call(Driver driver, DocumentRequest request) {
    long start = commands.now();
    DocumentResult result = driver.call(request);
    if (result.status() != ContractStatus.UNSUPPORTED) {
      record(
          new DocumentCall(driver.name(), driver.node(), request, result, start, commands.now()));
    }
    return result;
  }

  private synchronized void record(DocumentCall call) {
    calls.add(call);
    if (call.uses(group)) {
      groupCalls++;
      groupUnknown +=
          (int)
              Stream.concat(Stream.of(call.result()), call.result().items().stream())
                  .filter(each -> each.status() == ContractStatus.UNKNOWN)
                  .count();
    }
  }

  synchronized List<DocumentCall> calls() {
    return calls.stream().sorted(Comparator.comparingLong(DocumentCall::start)).toList();
  }
}
