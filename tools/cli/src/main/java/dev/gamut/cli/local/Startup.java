package dev.gamut.cli.local;

import dev.gamut.base.Text;
import dev.gamut.cli.CommandException;
import dev.gamut.cli.certificate.NodeSockets;
import dev.gamut.cli.local.LogsCommand.LogTailReader;
import dev.gamut.server.config.MemberAddress;
import java.io.IOException;
import java.io.InputStream;
import java.net.HttpURLConnection;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SequencedMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Stream;

/// Waits until nodes serve. A node that makes progress is waited for, however long it takes: a
/// large journal is read whole, and a busy machine is slow. A node that ended or stands still is an
/// error that names it and shows what it last said.
final class Startup {
  /// The first time that whoever waits is told for what; then after twice that time, and so on.
  private static final long REPORT_SECONDS = 5;

  /// The longest interval between reports while a node receives replicas.
  private static final long TRANSFER_REPORT_SECONDS = 10;

  private static final long LOOK_MILLIS = 20;

  /// The interval of the full check, which probes every node and reads its state from `/proc`.
  private static final long CHECK_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

  private final SequencedMap<LocalNode, StartProgress> waiting = new LinkedHashMap<>();
  private final Map<LocalNode, NodeSockets> ports = new HashMap<>();
  private final long patienceSeconds;
  private final Consumer<String> progress;
  private final long begin = System.nanoTime();
  private long reportSeconds = REPORT_SECONDS;

  /// @param patienceSeconds how long a node may stand still
  Startup(List<LocalNode> starting, long patienceSeconds, Consumer<String> progress)
      throws IOException {
    for (LocalNode node : starting) {
      waiting.put(node, new StartProgress(begin));
      ports.put(node, LocalTls.sockets(node));
    }
    this.patienceSeconds = patienceSeconds;
    this.progress = progress;
  }

  void await() throws IOException, InterruptedException {
    long checked = begin;
    while (!areAllServing()) {
      if (System.nanoTime() - checked >= CHECK_NANOS) {
        check();
        checked = System.nanoTime();
      }
      Thread.sleep(LOOK_MILLIS);
    }
  }

  /// Probes no further than the first node that is not serving, because probes take CPU time from
  /// the nodes that are starting.
  private boolean areAllServing() {
    while (!waiting.isEmpty() && health(waiting.firstEntry().getKey()) == Health.SERVING) {
      waiting.pollFirstEntry();
    }
    return waiting.isEmpty();
  }

  private void check() throws IOException {
    waiting.keySet().removeIf(node -> health(node) == Health.SERVING);
    long now = System.nanoTime();
    for (Map.Entry<LocalNode, StartProgress> each : waiting.entrySet()) {
      requireProgress(each.getKey(), each.getValue(), now);
    }
    if (!waiting.isEmpty()) {
      report(now);
    }
  }

  private Health health(LocalNode node) {
    return Health.of(node.member(), ports.getOrDefault(node, NodeSockets.PLAIN));
  }

  private void requireProgress(LocalNode node, StartProgress known, long now) throws IOException {
    if (node.state() == LocalNode.State.STOPPED) {
      throw CommandException.unavailable(
          node.name() + " exited during startup; its last log lines:\n" + node.lastLogLines(),
          "Full log: " + node.log());
    }
    if (known.stillNanos(node.signs(), now) > TimeUnit.SECONDS.toNanos(patienceSeconds)) {
      throw CommandException.unavailable(
          Text.format(
              "%s is not serving and has made no progress for %d s; its last log lines:\n%s",
              node.name(), patienceSeconds, node.lastLogLines()),
          "It is still running and may yet start: see `gamut status`. Full log: " + node.log());
    }
  }

  /// What a node last logged tells how far it is.
  static String waitedFor(String name, Health health, String logged) {
    String where =
        health == Health.SILENT
            ? ", whose HTTP port is not open yet;"
            : ", which is not serving yet;";
    return name + where + " it last logged: " + logged;
  }

  /// Of this process: the log goes on from the one before.
  private static String lastLine(LocalNode node) throws IOException {
    Instant since = node.since();
    String line = LogTailReader.tail(node.log(), 1);
    return since != null && line.compareTo(since.toString()) < 0 ? "(nothing)" : line;
  }

  /// Reads the transfers of the node's current process from its log.
  private static TransferSummary transfers(LocalNode node) throws IOException {
    TransferSummary summary = new TransferSummary();
    Instant since = node.since();
    String start = since == null ? "" : since.toString();
    try (Stream<String> lines = Files.lines(node.log(), StandardCharsets.ISO_8859_1)) {
      lines.filter(line -> line.compareTo(start) >= 0).forEach(summary::add);
    } catch (NoSuchFileException _) {
      // The node has not created its log yet, or is rotating it.
    }
    return summary;
  }

  private void report(long now) throws IOException {
    if (now - begin < TimeUnit.SECONDS.toNanos(reportSeconds)) {
      return;
    }
    List<String> nodes = new ArrayList<>();
    boolean isReceiving = false;
    for (LocalNode node : waiting.keySet()) {
      TransferSummary transfers = transfers(node);
      isReceiving |= transfers.isRunning();
      nodes.add(
          transfers.isRunning()
              ? node.name() + ", which is " + transfers.toText()
              : waitedFor(node.name(), health(node), lastLine(node)));
    }
    progress.accept(
        Text.format(
            "after %d s still waiting for %s", reportSeconds, String.join("\n  and ", nodes)));
    reportSeconds += isReceiving ? Math.min(reportSeconds, TRANSFER_REPORT_SECONDS) : reportSeconds;
  }

  /// Whether a node that does not serve yet makes progress, as far as that shows from outside.
  static final class StartProgress {
    /// Less is what a node uses that only waits.
    private static final Duration WORK = Duration.ofSeconds(1);

    /// @param logged bytes of its log
    /// @param processor time that its process has used
    record Signs(long logged, Duration processor) {}

    private Signs last = new Signs(0, Duration.ZERO);
    private long since;

    StartProgress(long now) {
      since = now;
    }

    /// How long it has neither logged anything nor worked, in nanoseconds.
    long stillNanos(Signs signs, long now) {
      boolean worked = signs.processor().minus(last.processor()).compareTo(WORK) >= 0;
      if (worked || signs.logged() != last.logged()) {
        last = signs;
        since = now;
      }
      return now - since;
    }
  }

  /// Asks a node whether it serves: `GET /health` on its HTTP port, 200 for yes.
  enum Health {
    SERVING,
    /// It accepts requests, but is still copying some of its replicas.
    CATCHING_UP,
    /// It answers, and says that it does not serve.
    NOT_SERVING,
    /// Its HTTP port is not open yet, or does not answer.
    SILENT;

    static boolean isServing(LocalNode node) throws IOException {
      return of(node.member(), LocalTls.sockets(node)) == SERVING;
    }

    /// An isolated node cannot finish catching up, so it counts as serving once it is ready.
    static Health of(MemberAddress member, NodeSockets port) {
      Health health = probe(member, port, "/health");
      return health == CATCHING_UP && probe(member, port, "/readyz") == SERVING ? SERVING : health;
    }

    private static Health probe(MemberAddress member, NodeSockets port, String path) {
      try {
        HttpURLConnection connection = port.http(member.httpAddress(), path);
        try {
          if (connection.getResponseCode() == HttpURLConnection.HTTP_OK) {
            return SERVING;
          }
          InputStream body = connection.getErrorStream();
          String text = body == null ? "" : new String(body.readAllBytes(), StandardCharsets.UTF_8);
          return text.contains("\"catching up\"") ? CATCHING_UP : NOT_SERVING;
        } finally {
          connection.disconnect();
        }
      } catch (IOException _) {
        return SILENT;
      }
    }
  }
}
