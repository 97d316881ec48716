/// Manifests, chunks, restore points, leases and retention.
package dev.gamut.backup.repository;
