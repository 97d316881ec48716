package dev.gamut.storage.journal.segment;

import java.io.IOException;

/// The disk failed to read a segment. That says nothing about the segment's content, so it never
/// counts as corruption or as the end of the log.
///
/// Recovery fails, and overwrites nothing that it could not read. A running node retries the read
/// every 0.5 seconds while appends continue, and stops after 20 retries.
public final class JournalReadException extends IOException {
  private static final long serialVersionUID = 1;

  /// How often a running journal retries a read, after a pause each, before it fails.
  public static final int RETRIES_MAX = 20;

  public JournalReadException(int slot, IOException cause) {
    super(
        SegmentFiles.name(slot)
            + " cannot be read: "
            + cause.getMessage()
            + ". Nothing was discarded. Correct the cause and restart; if the disk is faulty, see"
            + " docs/how-to/operate/recover.md",
        cause);
  }
}
