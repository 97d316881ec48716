package dev.gamut.redis.executor;

import dev.gamut.base.NodeId;

/// Identifies the process of a gateway. It numbers its jobs, so this and a number identify a job
/// across executors.
///
/// @param incarnation random, and different after each restart
public record ExecutorSessionId(NodeId node, long incarnation) {}
