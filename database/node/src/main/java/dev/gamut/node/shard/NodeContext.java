package dev.gamut.node.shard;

import dev.gamut.node.environment.NodeSettings;
import dev.gamut.node.environment.NodeWorld;

/// The services that the components of a node share.
public record NodeContext(
    NodeSettings settings, NodeWorld world, Shards shards, AppliedCatalog catalog) {}
