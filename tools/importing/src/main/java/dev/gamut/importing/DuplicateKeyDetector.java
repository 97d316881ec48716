package dev.gamut.importing;

import dev.gamut.base.Text;
import dev.gamut.model.Key;
import dev.gamut.model.PartitionBy;
import dev.gamut.model.Token;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Collectors;

/// Detects records of one file that have the same key, each of which overwrites the previous one.
/// This nearly always means that the wrong field was specified as the key.
///
/// It stores a hash of each key and its line, in up to 48 MiB. In a longer file, only the first two
/// million keys are compared with all others.
public final class DuplicateKeyDetector {
  private static final int KEYS_MAX = 2 << 20;
  private static final int EXAMPLES_MAX = 3;

  private long[] hashes = new long[1 << 10];

  /// Of the last record with that key; 0 where there is none.
  private int[] lines = new int[hashes.length];

  private int keyCount;
  private long replaced;
  private final List<Example> examples = new ArrayList<>();

  private record Example(long line, int replacedLine, Key key) {}

  void add(Key key, long line) {
    long hash = Token.of(key.encodedKey(PartitionBy.RANGE));
    int at = slotOf(hash);
    if (lines[at] != 0) {
      replaced++;
      if (examples.size() < EXAMPLES_MAX) {
        examples.add(new Example(line, lines[at], key));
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

  /// Returns the slot that contains a hash, or the free slot for it.
  private int slotOf(long hash) {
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
        int at = slotOf(oldHashes[i]);
        hashes[at] = oldHashes[i];
        lines[at] = oldLines[i];
      }
    }
  }

  /// How many records replaced one before.
  public long replaced() {
    return replaced;
  }

  /// Describes the first few replacements.
  public String examples(Function<Key, String> keyFormat) {
    return examples.stream()
            .map(
                each ->
                    Text.format(
                        "line %d replaced line %d (%s)",
                        each.line(), each.replacedLine(), keyFormat.apply(each.key())))
            .collect(Collectors.joining(", "))
        + (replaced > examples.size() ? ", …" : "");
  }
}
