package dev.gamut.rocksdb;

import org.rocksdb.RocksDBException;
import org.rocksdb.Status;

/// Classifies RocksDB's exceptions.
final class RocksErrors {
  private RocksErrors() {}

  /// RocksDB would have had to read from disk, or to wait.
  static boolean isIncomplete(RocksDBException e) {
    return has(e, Status.Code.Incomplete);
  }

  /// The disk has no room; RocksDB goes on by itself once it has.
  static boolean isFull(RocksDBException e) {
    return e.getStatus() != null && e.getStatus().getSubCode() == Status.SubCode.NoSpace;
  }

  /// The user's part of the disk is used up. RocksDB takes that for a broken disk and goes on only
  /// when it is opened again.
  static boolean isQuotaExceeded(RocksDBException e) {
    return String.valueOf(e.getMessage()).contains("quota exceeded");
  }

  /// Returns whether stored data is proven to be corrupt or missing. An I/O error proves nothing,
  /// even where RocksDB reports it as the cause of a corruption.
  static boolean isDamage(RocksDBException e) {
    String message = String.valueOf(e.getMessage());
    return message.contains("No such file or directory")
        || (has(e, Status.Code.Corruption) && !message.contains("IO error"));
  }

  static boolean has(RocksDBException e, Status.Code code) {
    return e.getStatus() != null && e.getStatus().getCode() == code;
  }
}
