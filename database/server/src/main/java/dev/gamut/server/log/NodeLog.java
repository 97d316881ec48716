package dev.gamut.server.log;

import ch.qos.logback.classic.AsyncAppender;
import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.encoder.PatternLayoutEncoder;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.Appender;
import ch.qos.logback.core.encoder.Encoder;
import ch.qos.logback.core.rolling.RollingFileAppender;
import ch.qos.logback.core.rolling.RollingPolicyBase;
import ch.qos.logback.core.rolling.RolloverFailure;
import ch.qos.logback.core.rolling.SizeBasedTriggeringPolicy;
import ch.qos.logback.core.util.Duration;
import ch.qos.logback.core.util.FileSize;
import dev.gamut.base.Text;
import dev.gamut.server.config.LogConfig;
import dev.gamut.server.config.ProcessConfig.LogFormat;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.zip.GZIPOutputStream;
import org.jspecify.annotations.Nullable;

/// Writes a node's log to standard output, or into files of bounded size and number
/// ([NumberedFiles]). A name always stands for the same age, so that `node.log` can be followed by
/// its name.
///
/// A thread of its own writes: a loop that logs must not wait for a disk, nor for a full file to be
/// packed. When that thread falls behind by thousands of lines, what comes on top is dropped.
///
/// Who signed in, changed tables and users, or was refused something goes into `audit.log` beside
/// it, through a queue of its own: no flood of other lines drops any of those.
public final class NodeLog implements AutoCloseable {
  private static final int QUEUE_LINES_MAX = 8_192;
  private static final int FLUSH_MILLIS_MAX = 2_000;

  private static final String AUDIT = "audit";
  private static final String HANDSHAKES =
      "com.linecorp.armeria.server.HttpServerPipelineConfigurator";

  private final AsyncAppender log;
  private final @Nullable AsyncAppender audit;

  private NodeLog(AsyncAppender log, @Nullable AsyncAppender audit) {
    this.log = log;
    this.audit = audit;
  }

  /// Directs the log to files in the text format.
  public static NodeLog open(LoggerContext context, LogConfig config, boolean isAudited)
      throws IOException {
    return open(context, config, LogFormat.TEXT, isAudited);
  }

  /// Everything that is logged from now on goes there, and nowhere else.
  ///
  /// @param config null for standard output, which then gets the audit log too
  /// @param isAudited whether the node knows its callers
  public static NodeLog open(
      LoggerContext context, @Nullable LogConfig config, LogFormat format, boolean isAudited)
      throws IOException {
    if (config != null) {
      requireWritable(config.file());
    }
    AsyncAppender log = behind(context, "log", destination(context, config, format));
    Logger root = context.getLogger(org.slf4j.Logger.ROOT_LOGGER_NAME);
    root.detachAndStopAllAppenders();
    root.addAppender(log);
    // It warns of each caller that gives up while a connection is made.
    context.getLogger(HANDSHAKES).setLevel(Level.ERROR);
    if (!isAudited) {
      return new NodeLog(log, null);
    }
    LogConfig ofAudit =
        config == null
            ? null
            : new LogConfig(
                config.file().resolveSibling("audit.log"),
                config.fileMebibytesMax(),
                config.filesMax());
    AsyncAppender audit = behind(context, AUDIT, destination(context, ofAudit, format));
    Logger auditor = context.getLogger(AUDIT);
    auditor.setLevel(Level.INFO);
    auditor.setAdditive(false);
    auditor.addAppender(audit);
    return new NodeLog(log, audit);
  }

  private static void requireWritable(Path file) throws IOException {
    Path folder = file.toAbsolutePath().getParent();
    if (folder != null) {
      Files.createDirectories(folder);
    }
    if (Files.exists(file) && !Files.isWritable(file)) {
      throw new IOException("no permission to write the log " + file);
    }
  }

  private static Appender<ILoggingEvent> destination(
      LoggerContext context, @Nullable LogConfig config, LogFormat format) {
    Encoder<ILoggingEvent> encoder =
        format == LogFormat.JSON ? new JsonEncoder() : new LineEncoder();
    return config == null
        ? EmbeddedLog.console(context, "System.out", encoder)
        : files(context, config, encoder);
  }

  private static AsyncAppender behind(
      LoggerContext context, String name, Appender<ILoggingEvent> destination) {
    AsyncAppender behind = new AsyncAppender();
    behind.setContext(context);
    behind.setName(name);
    behind.setQueueSize(QUEUE_LINES_MAX);
    behind.setDiscardingThreshold(0);
    behind.setNeverBlock(true);
    behind.setMaxFlushTime(FLUSH_MILLIS_MAX);
    behind.addAppender(destination);
    behind.start();
    return behind;
  }

  private static RollingFileAppender<ILoggingEvent> files(
      LoggerContext context, LogConfig config, Encoder<ILoggingEvent> encoder) {
    encoder.setContext(context);
    encoder.start();
    RollingFileAppender<ILoggingEvent> files = new RollingFileAppender<>();
    files.setContext(context);
    files.setName("files");
    files.setFile(config.file().toString());
    files.setEncoder(encoder);
    NumberedFiles policy = new NumberedFiles(config.file().toAbsolutePath(), config.filesMax());
    policy.setContext(context);
    policy.setParent(files);
    policy.start();
    files.setRollingPolicy(policy);
    files.setTriggeringPolicy(size(context, config));
    files.start();
    return files;
  }

  private static SizeBasedTriggeringPolicy<ILoggingEvent> size(
      LoggerContext context, LogConfig config) {
    SizeBasedTriggeringPolicy<ILoggingEvent> size = new SizeBasedTriggeringPolicy<>();
    size.setContext(context);
    size.setMaxFileSize(new FileSize(config.fileBytesMax()));
    // At every line: there are few, and a bound that is looked at now and then is none.
    size.setCheckIncrement(Duration.buildByMilliseconds(0));
    size.start();
    return size;
  }

  /// Writes what waits, at most for two seconds; what is logged later is lost.
  @Override
  public void close() {
    log.stop();
    if (audit != null) {
      audit.stop();
    }
  }

  /// Puts a full log aside: `node.log` becomes `node.log.1.gz`, what was that `node.log.2.gz`, and
  /// so on; the oldest goes. While it is packed it is `node.log.1`, and stays so when the process
  /// ends meanwhile.
  private static final class NumberedFiles extends RollingPolicyBase {
    private static final String PACKED = ".gz";

    private final Path log;
    private final int countMax;

    /// @param countMax of files, the log itself among them
    NumberedFiles(Path log, int countMax) {
      this.log = log;
      this.countMax = countMax;
    }

    private Path numbered(int number, String suffix) {
      return log.resolveSibling(log.getFileName() + "." + number + suffix);
    }

    @Override
    public void rollover() throws RolloverFailure {
      try {
        Files.deleteIfExists(numbered(countMax - 1, ""));
        Files.deleteIfExists(numbered(countMax - 1, PACKED));
        for (int number = countMax - 2; number > 0; number--) {
          move(numbered(number, ""), numbered(number + 1, ""));
          move(numbered(number, PACKED), numbered(number + 1, PACKED));
        }
        move(log, numbered(1, ""));
        pack(numbered(1, ""), numbered(1, PACKED));
      } catch (IOException e) {
        throw new RolloverFailure("the log " + log + " cannot be rotated", e);
      }
    }

    private static void move(Path from, Path to) throws IOException {
      if (Files.exists(from)) {
        Files.move(from, to, StandardCopyOption.REPLACE_EXISTING);
      }
    }

    private void pack(Path whole, Path packed) throws IOException {
      Path draft = log.resolveSibling(log.getFileName() + ".packing");
      try (OutputStream out = new GZIPOutputStream(Files.newOutputStream(draft), 1 << 16)) {
        Files.copy(whole, out);
      }
      Files.move(draft, packed, StandardCopyOption.ATOMIC_MOVE);
      Files.delete(whole);
    }

    @Override
    public String getActiveFileName() {
      return log.toString();
    }
  }

  /// A line of a node's log: when, how bad, from which class, and the event with what belongs to it
  /// ([dev.gamut.base.LogLine]).
  ///
  /// Lines of libraries, and the messages of exceptions, can have text of strangers too: control
  /// characters in them are escaped, and a line that goes on begins with a tab, so that it looks
  /// like no other event.
  public static final class LineEncoder extends PatternLayoutEncoder {
    public LineEncoder() {
      setPattern("%d{\"yyyy-MM-dd'T'HH:mm:ss.SSSXXX\"} %-5level %logger{0} %msg%n");
    }

    @Override
    public byte[] encode(ILoggingEvent event) {
      return visible(getLayout().doLayout(event)).getBytes(StandardCharsets.UTF_8);
    }

    private static String visible(String text) {
      int end = text.length() - 1;
      if (text.chars().limit(end).noneMatch(c -> Text.isControl((char) c))) {
        return text;
      }
      StringBuilder visible = new StringBuilder(text.length() + 64);
      for (int i = 0; i < text.length(); i++) {
        char c = text.charAt(i);
        if (c == '\n') {
          visible.append(i == end || text.charAt(i + 1) == '\t' ? "\n" : "\n\t");
        } else if (c != '\t' && Text.isControl(c)) {
          visible.append(Text.format("\\u%04x", (int) c));
        } else {
          visible.append(c);
        }
      }
      return visible.toString();
    }
  }
}
