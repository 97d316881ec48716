package dev.gamut.model;

import dev.gamut.base.ClusterVersion;
import java.util.UUID;

/// The part of a [Catalog] that describes the cluster as a whole.
///
/// @param id derived from the configuration, so a recreated cluster can have the same one
/// @param instance see [Catalog#instance]
record ClusterIdentity(UUID id, ClusterVersion version, long instance) {}
