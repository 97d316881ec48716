package dev.gamut.server.config;

import dev.gamut.iosystem.disk.DurableFile;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.OptionalInt;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// The number of event loops among which the partitions of a data directory are divided, as its
/// `identity` file records it.
public final class StoredLoopCount {
  /// The name of the file in the data directory.
  public static final String FILE = "identity";

  private static final Pattern LINE = Pattern.compile("(?m)^loops ([1-9][0-9]?)$");

  private StoredLoopCount() {}

  /// Describes the numbers of loops with which a directory can be started, for an error message.
  public static String choices(int stored) {
    return 2 * stored > NodeConfig.LOOPS_MAX
        ? Integer.toString(stored)
        : stored + " or a multiple of it, such as " + 2 * stored;
  }

  /// Returns nothing for a new directory, and for a damaged file, which the node rejects later.
  public static OptionalInt read(Path dataDirectory) throws IOException {
    Path file = dataDirectory.resolve(FILE);
    if (!DurableFile.exists(file)) {
      return OptionalInt.empty();
    }
    Matcher line = LINE.matcher(Files.readString(file, StandardCharsets.ISO_8859_1));
    return line.find() ? OptionalInt.of(Integer.parseInt(line.group(1))) : OptionalInt.empty();
  }
}
