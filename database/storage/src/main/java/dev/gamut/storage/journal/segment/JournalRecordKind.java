package dev.gamut.storage.journal.segment;

import org.jspecify.annotations.Nullable;

/// The type of a journal record. The codes are part of the format. A group's entries have
/// consecutive indexes, starting at 1 unless a [#START] record specifies otherwise.
///
///     kind    index         payload
///     entry   entry index   the entry, encoded by its replication strategy
///     state   0             the group's state
///     start   first index
///     remove  0
///     head    first index   damaged u8 · the group's state
///     copy    entry index   the entry
///     roll    chunk number  last u8 · count varint · (group varint · latest sequence varint)…
public enum JournalRecordKind {
  /// A log entry, which replaces the group's log from its index on.
  ENTRY(1),
  /// The group's state, which replaces the previous one.
  STATE(2),
  /// Permanently removes the entries below its index.
  START(3),
  /// Removes the group, and any record of its corruption.
  REMOVE(4),
  /// Rewrites the start and the state before their segment is recycled, or records that the group
  /// is damaged.
  HEAD(5),
  /// Rewrites a live entry before its segment is recycled. It replaces nothing.
  COPY(6),
  /// The *roll call*, which lists all groups in the first batches of each segment.
  ROLL(7);

  private static final JournalRecordKind[] BY_CODE = new JournalRecordKind[8];

  static {
    for (JournalRecordKind kind : values()) {
      BY_CODE[kind.code] = kind;
    }
  }

  final int code;

  JournalRecordKind(int code) {
    this.code = code;
  }

  public static @Nullable JournalRecordKind of(int code) {
    return code >= 0 && code < BY_CODE.length ? BY_CODE[code] : null;
  }
}
