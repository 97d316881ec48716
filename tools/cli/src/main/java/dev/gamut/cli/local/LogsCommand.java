package dev.gamut.cli.local;

import dev.gamut.base.JsonFields;
import dev.gamut.cli.CommandException;
import dev.gamut.cli.DataOptions;
import dev.gamut.cli.ExitCode;
import dev.gamut.cli.OutputOptions;
import dev.gamut.cli.local.LogsCommand.LogTailReader.LogFollower;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.RandomAccessFile;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.function.Consumer;
import java.util.zip.GZIPInputStream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
    name = "logs",
    description = {
      "Show the last lines of a node's log.",
      "",
      "With --follow, also prints new lines until interrupted, across restarts and log"
          + " rotation. By default, a log consists of at most 8 files of 16 MiB, and older files"
          + " are compressed. To change this, set `log` in n1/node.json."
    },
    footer = {
      "",
      "Examples:",
      "  gamut local logs n1",
      "  gamut local logs n1 --lines 200",
      "  gamut local logs n1 --follow",
      "",
      "Exit codes: 0 success; 1 node not found, or it has no log yet."
    })
public final class LogsCommand implements Callable<Integer> {
  @Mixin private OutputOptions output = new OutputOptions();
  @Mixin private DataOptions data = new DataOptions();

  @Parameters(paramLabel = "NODE", description = "The node name, such as n2.")
  private String name = "";

  @Option(
      names = {"-n", "--lines"},
      paramLabel = "N",
      description = "Number of lines to show. Default: 40.")
  private int lines = 40;

  @Option(
      names = {"-f", "--follow"},
      description = "Keep printing new lines as they are written.")
  private boolean follow;

  @Override
  public Integer call() throws IOException, InterruptedException {
    LocalNode node = LocalCluster.open(data.directory()).node(name);
    if (!Files.exists(node.log())) {
      throw CommandException.refused(
          node.name() + " has no log yet: " + node.log(),
          "Start it with `gamut local start " + node.name() + "`.");
    }
    if (lines < 1) {
      throw CommandException.usage(
          "--lines is " + lines, "Specify at least 1, or omit the option to show 40 lines.");
    }
    long end = Files.size(node.log());
    String text = LogTailReader.tail(node.log(), lines);
    output.say(
        text,
        JsonFields.of(
            "node", node.name(),
            "log", node.log().toString(),
            "lines", text.lines().toList()));
    if (follow) {
      try (LogFollower follower = new LogFollower(node.log(), end)) {
        follower.follow(line -> output.say(line, Map.of("line", line)));
      }
    }
    return ExitCode.DONE.code();
  }

  /// Reads the end of a log without reading all of it.
  static final class LogTailReader {
    /// More than any answer's lines need.
    private static final int WINDOW = 1 << 20;

    private LogTailReader() {}

    /// Its last lines, or a sentence when there are none. When the newest file has fewer, because
    /// it was begun only now, those before it come from the one before.
    static String tail(Path log, int lines) throws IOException {
      List<String> all = Files.exists(log) ? new ArrayList<>(linesOf(log)) : new ArrayList<>();
      Path before = log.resolveSibling(log.getFileName() + ".1");
      Path packed = log.resolveSibling(log.getFileName() + ".1.gz");
      if (all.size() < lines && Files.exists(before)) {
        all.addAll(0, linesOf(before));
      } else if (all.size() < lines && Files.exists(packed)) {
        all.addAll(0, unpacked(packed));
      }
      return all.isEmpty()
          ? "(nothing)"
          : String.join("\n", all.subList(Math.max(0, all.size() - lines), all.size()));
    }

    private static List<String> linesOf(Path log) throws IOException {
      try (RandomAccessFile file = new RandomAccessFile(log.toFile(), "r")) {
        long from = Math.max(0, file.length() - WINDOW);
        file.seek(from);
        byte[] bytes = new byte[(int) (file.length() - from)];
        file.readFully(bytes);
        return new String(bytes, StandardCharsets.UTF_8).lines().toList();
      }
    }

    /// The end of a packed log, which can only be read from its beginning.
    private static List<String> unpacked(Path packed) throws IOException {
      byte[] window = new byte[2 * WINDOW];
      int length = 0;
      try (InputStream in = new GZIPInputStream(Files.newInputStream(packed))) {
        for (int read = 0; read >= 0; read = in.read(window, length, window.length - length)) {
          length += read;
          if (length == window.length) {
            System.arraycopy(window, WINDOW, window, 0, WINDOW);
            length = WINDOW;
          }
        }
      }
      return new String(window, 0, length, StandardCharsets.UTF_8).lines().toList();
    }

    /// Reads a log as it grows, whole lines only.
    ///
    /// It keeps the file open that it reads. When the log's name stands for another file, the one
    /// that is open was full and has been put aside: it is read to its end, and the new one from
    /// its beginning. A log that is shorter than before was begun anew.
    static final class LogFollower implements AutoCloseable {
      private static final int PAUSE_MILLIS = 200;

      private final Path log;
      private final ByteArrayOutputStream half = new ByteArrayOutputStream();
      private final byte[] buffer = new byte[1 << 16];
      private @Nullable RandomAccessFile file;
      private @Nullable Object key;
      private long at;

      /// @param at where to begin
      LogFollower(Path log, long at) throws IOException {
        this.log = log;
        this.at = at;
        open();
      }

      /// Goes on until this thread is interrupted, as the process ends.
      void follow(Consumer<String> say) throws IOException, InterruptedException {
        while (true) {
          if (!advance(say)) {
            Thread.sleep(PAUSE_MILLIS);
          }
        }
      }

      /// Says the lines that are there by now.
      ///
      /// @return whether there was anything
      boolean advance(Consumer<String> say) throws IOException {
        RandomAccessFile reading = file;
        if (reading == null) {
          return open();
        }
        // Asked before reading: what is written after a change of files is in the new one.
        Object now = keyOfLog();
        if (read(reading, say)) {
          return true;
        }
        if (now == null || now.equals(key)) {
          return false;
        }
        reading.close();
        file = null;
        at = 0;
        return open();
      }

      private boolean read(RandomAccessFile reading, Consumer<String> say) throws IOException {
        if (reading.length() < at) {
          at = 0;
          half.reset();
        }
        reading.seek(at);
        int count = reading.read(buffer);
        at += Math.max(0, count);
        for (int i = 0; i < count; i++) {
          if (buffer[i] == '\n') {
            say.accept(half.toString(StandardCharsets.UTF_8));
            half.reset();
          } else {
            half.write(buffer[i]);
          }
        }
        return count > 0;
      }

      /// Opens what the log's name stands for, unless that changes meanwhile: then the next time.
      private boolean open() throws IOException {
        Object before = keyOfLog();
        if (before == null) {
          return false;
        }
        RandomAccessFile opened = new RandomAccessFile(log.toFile(), "r");
        if (!before.equals(keyOfLog())) {
          opened.close();
          return false;
        }
        file = opened;
        key = before;
        return true;
      }

      /// Which file it is, whatever its name; null when there is none.
      private @Nullable Object keyOfLog() throws IOException {
        try {
          Object found = Files.readAttributes(log, BasicFileAttributes.class).fileKey();
          return found == null ? log : found;
        } catch (NoSuchFileException e) {
          return null;
        }
      }

      @Override
      public void close() throws IOException {
        if (file != null) {
          file.close();
        }
      }
    }
  }
}
