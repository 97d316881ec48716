package dev.gamut.wire;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.gamut.base.ByteReader;
import dev.gamut.base.ByteWriter;
import dev.gamut.base.MalformedException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/// Checks that the comment of [OperationCodec] lists exactly the operations that the codec reads.
final class OperationsPageTest {
  private static final Path SOURCE = Path.of("src/main/java/dev/gamut/wire/OperationCodec.java");
  private static final Pattern ROW = Pattern.compile("(?m)^/// {5}(\\d+) +[a-z]");

  /// Decodes an operation without fields. A known number succeeds or fails on a missing field.
  private static boolean isKnown(int number) {
    try {
      OperationCodec.read(new ByteReader(new ByteWriter(1).u8(number).take()));
      return true;
    } catch (MalformedException e) {
      return !String.valueOf(e.getMessage()).startsWith("unknown operation");
    }
  }

  @Test
  void theCommentListsEveryOperationInOrder() throws IOException {
    String source = Files.readString(SOURCE);
    List<Integer> listed =
        ROW.matcher(source).results().map(row -> Integer.valueOf(row.group(1))).toList();
    List<Integer> known =
        IntStream.range(0, 256).filter(OperationsPageTest::isKnown).boxed().toList();
    assertEquals(known, listed, "update the list of operations in " + SOURCE);
  }
}
