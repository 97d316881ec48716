package dev.gamut.node.strategy.replica;

import dev.gamut.base.NodeId;
import dev.gamut.node.statemachine.ReplicaLimits;
import dev.gamut.storage.Store;
import java.util.function.LongSupplier;

/// The services that a node provides to the state machine of a replica.
///
/// @param catalogVersion the version of the catalog when the replica starts
/// @param onValueLost called when a concurrent value is discarded
public record StateMachineHost(
    NodeId self,
    long catalogVersion,
    Store store,
    ReplicaLimits limits,
    LongSupplier wallMillis,
    LongSupplier monotonicNanos,
    Runnable onValueLost) {}
