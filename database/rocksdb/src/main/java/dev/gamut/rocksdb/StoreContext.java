package dev.gamut.rocksdb;

import org.rocksdb.RocksDB;

/// The parts of a store that its background tasks share.
record StoreContext(
    RocksDB database, RocksCloseGuard access, StoreLoop tasks, StoreHealth health) {}
