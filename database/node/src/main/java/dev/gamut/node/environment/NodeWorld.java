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

/// The interfaces of one node, opened for it by whichever world it lives in.
///
/// @param loops at least one; a replica belongs to one of them for its life
/// @param dialer the interface to other nodes as a client has it: called from the first loop, which
///   hears of the connection
/// @param stores one for each loop, which may be the same
/// @param recovered the journal as it was found
/// @param events hears a line for everything that matters
/// @param fatal ends the node: called when it must not go on
/// @param freeDiskBytes of the disk that the node's data is on; negative when that is not known
/// @param probe watches the replicas; null in a server
public record NodeWorld(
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
  public NodeWorld {
    loops = List.copyOf(loops);
    stores = List.copyOf(stores);
    Invariant.require(loops.size() == stores.size(), "%d loops", loops.size());
  }

  /// Returns a copy that sends frames through another network.
  public NodeWorld with(Network other) {
    return new NodeWorld(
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
