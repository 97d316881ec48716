package dev.gamut.importing;

import dev.gamut.base.Text;
import dev.gamut.cli.data.Replies;
import dev.gamut.model.Key;
import dev.gamut.model.PartitionBy;
import dev.gamut.model.Token;
import java.util.ArrayList;
import java.util.List;

/// Finds records of one file that have the same key, each of which replaces the one before: nearly
/// always the wrong field was named as the key.
///
/// It keeps a hash of each key and its line, in up to 48 MiB. Of a longer file, the keys of the
/// first two million records are compared with all others.
final class RepeatedKeys {
  private static final int KEYS_MAX = 2 << 20;
  private static final int SAID_MAX = 3;

  private long[] hashes = new long[1 << 10];

  /// Of the last record with that key; 0 where there is none.
  private int[] lines = new int[hashes.length];

  private int keyCount;
  private long replaced;
  private final List<String> said = new ArrayList<>();

  void add(Key key, long line) {
    long hash = Token.of(key.encodedKey(PartitionBy.RANGE));
    int at = place(hash);
    if (lines[at] != 0) {
      replaced++;
      if (said.size() < SAID_MAX) {
        said.add(Text.format("line %d replaced line %d (%s)", line, lines[at], Replies.shown(key)));
      }
    } else if (keyCount == KEYS_MAX) {
      return;
    } else {
      keyCount++;
    }
    hashes[at] = hash;
    lines[at] = (int) Math.min(line, Integer.MAX_VALUE);
    if (keyCount > lines.length / 2) {
      grow();
    }
  }

  /// Where a hash is, or would be.
  private int place(long hash) {
    int mask = lines.length - 1;
    int at = (int) hash & mask;
    while (lines[at] != 0 && hashes[at] != hash) {
      at = at + 1 & mask;
    }
    return at;
  }

  private void grow() {
    long[] oldHashes = hashes;
    int[] oldLines = lines;
    hashes = new long[2 * oldHashes.length];
    lines = new int[hashes.length];
    for (int i = 0; i < oldLines.length; i++) {
      if (oldLines[i] != 0) {
        int at = place(oldHashes[i]);
        hashes[at] = oldHashes[i];
        lines[at] = oldLines[i];
      }
    }
  }

  /// How many records replaced one before.
  long replaced() {
    return replaced;
  }

  /// Some of them, for people.
  String examples() {
    return String.join(", ", said) + (replaced > said.size() ? ", …" : "");
  }
}
