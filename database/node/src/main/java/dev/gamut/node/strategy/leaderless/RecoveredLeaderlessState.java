package dev.gamut.node.strategy.leaderless;

import dev.gamut.node.strategy.leaderless.state.LeaderlessStateMachine;
import dev.gamut.replication.leaderless.Leaderless;
import dev.gamut.replication.leaderless.state.LeaderlessConfig;
import dev.gamut.replication.leaderless.state.LeaderlessInitialState;
import dev.gamut.replication.paxos.GarbageCollectionConfig;
import java.util.List;

/// The recovered state with which a leaderless replica starts.
///
/// @param recentWrites the latest writes that the previous process coordinated
/// @param isSuspect whether the journal may have lost the replica's latest records
record RecoveredLeaderlessState(
    Leaderless core,
    LeaderlessConfig config,
    GarbageCollectionConfig collectionConfig,
    LeaderlessStateMachine machine,
    LeaderlessLog.Start log,
    List<LeaderlessInitialState.Left> recentWrites,
    Incarnation incarnation,
    boolean isSuspect) {}
