/// The `Store` interface, in-memory store, batches, snapshots.
package dev.gamut.storage;
