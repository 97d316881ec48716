package dev.gamut.node.environment;

import dev.gamut.base.Invariant;
import dev.gamut.base.RandomSource;
import dev.gamut.io.Clock;
import dev.gamut.io.Connection;
import dev.gamut.io.Loop;
import dev.gamut.io.Network;
import dev.gamut.node.strategy.replica.ReplicaObserver;
import dev.gamut.storage.Store;
import dev.gamut.storage.journal.RecoveredJournal;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/// The I/O interfaces of one node, provided by the server or by the simulator.
///
/// @param loops at least one; a replica stays on one loop for its lifetime
/// @param dialer opens client connections to other nodes; used on the first loop, which also
///   receives their events
/// @param stores one for each loop; loops may share a store
/// @param recovered the journal and its contents at startup
/// @param events receives the log lines
/// @param fatal stops the node when it cannot continue
/// @param freeDiskBytes the free space on the data disk; negative if unknown
/// @param probe observes the replicas; null in a server
public record NodeEnvironment(
    List<Loop> loops,
    Clock clock,
    Network network,
    Connection.Dialer dialer,
    RandomSource entropy,
    List<Store> stores,
    RecoveredJournal recovered,
    Consumer<String> events,
    Consumer<Throwable> fatal,
    LongSupplier freeDiskBytes,
    @Nullable ReplicaObserver probe) {
  public NodeEnvironment {
    loops = List.copyOf(loops);
    stores = List.copyOf(stores);
    Invariant.require(loops.size() == stores.size(), "%d loops", loops.size());
  }

  /// Returns a copy that sends frames through another network.
  public NodeEnvironment with(Network other) {
    return new NodeEnvironment(
        loops,
        clock,
        other,
        dialer,
        entropy,
        stores,
        recovered,
        events,
        fatal,
        freeDiskBytes,
        probe);
  }
}
