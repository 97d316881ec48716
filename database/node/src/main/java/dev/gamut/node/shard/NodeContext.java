package dev.gamut.node.shard;

import dev.gamut.node.environment.NodeEnvironment;
import dev.gamut.node.environment.NodeSettings;

/// The services that the components of a node share.
public record NodeContext(
    NodeSettings settings, NodeEnvironment world, Shards shards, AppliedCatalog catalog) {}
