package dev.gamut.backup.repository;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.gamut.base.Bytes;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.TreeMap;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class ExternalChangeSorterTest {
  /// The smallest size writes a file for each change, which takes three levels of merging.
  @ParameterizedTest
  @ValueSource(longs = {1, 5_000, 1 << 20})
  void theLastChangeOfEachKeyIsReturnedInKeyOrder(long memoryBytes) throws IOException {
    SplittableRandom random = new SplittableRandom(memoryBytes);
    TreeMap<Bytes, Bytes> expected = new TreeMap<>();
    List<ExternalChangeSorter.Change> found = new ArrayList<>();
    try (ExternalChangeSorter sorted = new ExternalChangeSorter(memoryBytes)) {
      for (int i = 0; i < 1_100; i++) {
        Bytes key = Bytes.wrap(new byte[] {(byte) random.nextInt(256), (byte) random.nextInt(2)});
        Bytes line = random.nextInt(4) == 0 ? Bytes.EMPTY : Bytes.utf8("line " + i);
        expected.put(key, line);
        sorted.add(new ExternalChangeSorter.Change(key, line));
      }
      ExternalChangeSorter.Cursor cursor = sorted.read();
      for (ExternalChangeSorter.Change each = cursor.next(); each != null; each = cursor.next()) {
        found.add(each);
      }
    }
    assertEquals(
        expected.entrySet().stream()
            .map(each -> new ExternalChangeSorter.Change(each.getKey(), each.getValue()))
            .toList(),
        found);
  }
}
