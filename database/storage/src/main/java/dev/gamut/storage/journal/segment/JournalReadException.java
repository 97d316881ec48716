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
    this(SegmentFiles.name(slot), cause);
  }

  public JournalReadException(String file, IOException cause) {
    super(
        file
            + " cannot be read: "
            + cause.getMessage()
            + ". Nothing was discarded. Correct the cause and restart; if the disk is faulty, see"
            + " docs/how-to/operate/recover.md",
        cause);
  }

  private JournalReadException(JournalReadException first, IOException recording) {
    super(
        first.getMessage()
            + ". The unreadable sectors could not be recorded, so a rescue copy could lose the"
            + " latest writes undetected: "
            + recording.getMessage(),
        first.getCause());
  }

  /// Returns this exception with a warning that the unreadable sectors could not be recorded.
  public JournalReadException unrecorded(IOException cause) {
    return new JournalReadException(this, cause);
  }
}
