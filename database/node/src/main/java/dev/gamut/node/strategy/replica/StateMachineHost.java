package dev.gamut.node.strategy.replica;

import dev.gamut.base.NodeId;
import dev.gamut.node.statemachine.ReplicaLimits;
import dev.gamut.storage.Store;
import java.util.function.LongSupplier;

/// The services that a node lends to the state machine of a replica.
///
/// @param catalogVersion of the catalog under which it begins
/// @param onValueLost called when a concurrent value is not kept
public record StateMachineHost(
    NodeId self,
    long catalogVersion,
    Store store,
    ReplicaLimits limits,
    LongSupplier wallMillis,
    LongSupplier monotonicNanos,
    Runnable onValueLost) {}
