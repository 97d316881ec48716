/// The store on RocksDB; hides the RocksDB API from the node.
package dev.gamut.rocksdb;
