package dev.gamut.storage.journal.recovery;

import dev.gamut.base.Bytes;
import dev.gamut.base.Crc32c;
import dev.gamut.io.Disk;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/// Records which damage in the journal the node has already handled. A corrupt region remains on
/// disk until its segment is recycled, and must not make all replicas suspect at every start.
///
/// The file `journal-repaired` has a CRC-32C (`i32`) for each finding, computed from the journal's
/// ID and the finding's text. If the file is lost or corrupt, the damage is handled again.
public final class RepairedDamage {
  private static final String NAME = "journal-repaired";

  private final Disk disk;
  private final long journal;

  public RepairedDamage(Disk disk, long journal) {
    this.disk = disk;
    this.journal = journal;
  }

  /// Makes later recoveries ignore these findings, and the zeros that `UnreadableSectors` has
  /// found. Blocks.
  public void record(List<String> findings) throws IOException {
    ByteBuffer checksums = ByteBuffer.allocate(findings.size() * Integer.BYTES);
    findings.forEach(finding -> checksums.putInt(checksum(finding)));
    try (Disk.File file = disk.open(NAME)) {
      file.write(0, checksums.array(), 0, checksums.position());
      file.truncate(checksums.position());
      file.sync();
    }
    new UnreadableSectors(disk).forgetZeroed();
    disk.syncDirectory();
  }

  /// Returns whether all findings were recorded.
  boolean includes(List<String> findings) {
    Set<Integer> recorded = new HashSet<>();
    try {
      if (disk.exists(NAME)) {
        try (Disk.File file = disk.open(NAME)) {
          byte[] bytes = new byte[Math.toIntExact(file.size())];
          ByteBuffer checksums = ByteBuffer.wrap(bytes, 0, file.read(0, bytes, 0, bytes.length));
          while (checksums.remaining() >= Integer.BYTES) {
            recorded.add(checksums.getInt());
          }
        }
      }
    } catch (IOException _) {
      return false;
    }
    return findings.stream().map(this::checksum).allMatch(recorded::contains);
  }

  /// Deletes the record, once the journal has no damage.
  void delete() throws IOException {
    if (disk.exists(NAME)) {
      disk.delete(NAME);
    }
  }

  private int checksum(String finding) {
    return Crc32c.of(Bytes.utf8(journal + " " + finding));
  }
}
