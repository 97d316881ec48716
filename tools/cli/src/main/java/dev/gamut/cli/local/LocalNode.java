package dev.gamut.cli.local;

import dev.gamut.cli.local.LogsCommand.LogTailReader;
import dev.gamut.cli.local.Startup.StartProgress;
import dev.gamut.gateway.redis.RedisConfig;
import dev.gamut.server.config.MemberAddress;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// One node of a local cluster: a folder `n1` with `node.json`, `pid`, `log` and `data`.
public final class LocalNode {
  /// What its process does.
  public enum State {
    RUNNING,
    PAUSED,
    STOPPED
  }

  private static final int LAST_WORDS = 8;

  private final Path folder;
  private final MemberAddress member;

  LocalNode(Path cluster, MemberAddress member) {
    this.folder = cluster.resolve(member.id().toString());
    this.member = member;
  }

  public String name() {
    return member.id().toString();
  }

  public MemberAddress member() {
    return member;
  }

  /// Returns the port for Redis clients, or 0 if the node has none.
  public int redisPort() throws IOException {
    RedisConfig redis = LocalRedis.of(this);
    return redis == null ? 0 : redis.port();
  }

  public Path log() {
    return folder.resolve("log").resolve("node.log");
  }

  /// What its process says past its log, such as why it cannot open one; begun anew at each start.
  Path output() {
    return folder.resolve("log").resolve("output");
  }

  /// Why it ended, as far as it could still say so.
  String lastLogLines() throws IOException {
    Path spoken = Files.exists(output()) && Files.size(output()) > 0 ? output() : log();
    return LogTailReader.tail(spoken, LAST_WORDS);
  }

  Path folder() {
    return folder;
  }

  Path config() {
    return folder.resolve("node.json");
  }

  Path data() {
    return folder.resolve("data");
  }

  private Path pidFile() {
    return folder.resolve("pid");
  }

  public State state() throws IOException {
    Optional<ProcessRecord> known = processRecord();
    if (known.isEmpty() || known.get().process().isEmpty()) {
      return State.STOPPED;
    }
    return known.get().isPaused() ? State.PAUSED : State.RUNNING;
  }

  public Optional<ProcessHandle> process() throws IOException {
    Optional<ProcessRecord> known = processRecord();
    return known.isEmpty() ? Optional.empty() : known.get().process();
  }

  private Optional<ProcessRecord> processRecord() throws IOException {
    Optional<ProcessRecord> known = ProcessRecord.read(pidFile());
    return known.isPresent() && known.get().isOfOriginal(folder) ? Optional.empty() : known;
  }

  /// When its process began; or when a command ended it. Null where nobody noted that, and for one
  /// that never ran.
  public @Nullable Instant since() throws IOException {
    Optional<ProcessHandle> process = process();
    if (process.isPresent()) {
      return process.get().info().startInstant().orElse(null);
    }
    // A command that ends a node removes its pid, which is the last change of its folder. One that
    // ended in another way left it there, and may have logged nothing for long before.
    return !hasRun() || Files.exists(pidFile())
        ? null
        : Files.getLastModifiedTime(folder).toInstant();
  }

  boolean hasRun() {
    return Files.exists(log());
  }

  /// Since when it cannot answer: it was paused by a command, or ended. Null for one that runs, and
  /// where nobody noted it.
  public @Nullable Instant silentSince() throws IOException {
    return switch (state()) {
      case RUNNING -> null;
      case PAUSED ->
          Files.exists(pauseFile()) ? Files.getLastModifiedTime(pauseFile()).toInstant() : null;
      case STOPPED -> since();
    };
  }

  void notePause() throws IOException {
    Files.writeString(pauseFile(), Instant.now().toString());
  }

  private Path pauseFile() {
    return log().resolveSibling("paused");
  }

  /// Starts its process, which logs after what is there already.
  void start(List<String> command) throws IOException {
    Files.createDirectories(log().getParent());
    Process process =
        new ProcessBuilder(command)
            .directory(folder.toFile())
            .redirectInput(ProcessBuilder.Redirect.from(new java.io.File("/dev/null")))
            .redirectErrorStream(true)
            .redirectOutput(output().toFile())
            .start();
    ProcessRecord.of(process.toHandle()).write(pidFile());
  }

  /// By which to see whether it makes progress.
  StartProgress.Signs signs() throws IOException {
    long logged = Files.exists(log()) ? Files.size(log()) : 0;
    Duration processor =
        process().flatMap(process -> process.info().totalCpuDuration()).orElse(Duration.ZERO);
    return new StartProgress.Signs(logged, processor);
  }

  void forget() throws IOException {
    Files.deleteIfExists(pauseFile());
    Files.deleteIfExists(pidFile());
  }

  /// Which process a node is: its id, and when that began. Ids are used again; the two together are
  /// not, so a signal never reaches a stranger that got a dead node's id.
  record ProcessRecord(long id, String birth) {
    private static final Path BOOT = Path.of("/proc/sys/kernel/random/boot_id");

    /// The place of the start time among the fields after the name (proc(5) counts it as the 22nd).
    private static final int BIRTH = 19;

    static ProcessRecord of(ProcessHandle process) throws IOException {
      return new ProcessRecord(process.pid(), birth(process).orElse("gone"));
    }

    static Optional<ProcessRecord> read(Path file) throws IOException {
      try {
        String[] parts = Files.readString(file).strip().split(" ", 2);
        return Optional.of(new ProcessRecord(Long.parseLong(parts[0]), parts[parts.length - 1]));
      } catch (NoSuchFileException _) {
        return Optional.empty();
      } catch (NumberFormatException malformed) {
        throw new IOException(file + " does not contain a process ID", malformed);
      }
    }

    void write(Path file) throws IOException {
      Files.writeString(file, id + " " + birth + "\n");
    }

    /// The process itself, if it still is that one and has not ended.
    Optional<ProcessHandle> process() throws IOException {
      Optional<ProcessHandle> found = ProcessHandle.of(id).filter(ProcessHandle::isAlive);
      if (found.isEmpty() || !birth(found.get()).equals(Optional.of(birth))) {
        return Optional.empty();
      }
      return isDead() ? Optional.empty() : found;
    }

    /// Whether a folder with this record is a copy: the process works in another that has it, too.
    boolean isOfOriginal(Path copy) throws IOException {
      try {
        Path folder = Files.readSymbolicLink(Path.of("/proc", Long.toString(id), "cwd"));
        return !folder.equals(copy.toRealPath())
            && read(folder.resolve("pid")).equals(Optional.of(this));
      } catch (FileSystemException _) {
        // It has ended, or there is no way to know.
        return false;
      }
    }

    /// Whether nothing is left of it but its exit code, which its parent may never ask for. A
    /// process whose first thread has ended may have others that still hold its files and ports.
    private boolean isDead() throws IOException {
      if (state(id) != 'Z') {
        return false;
      }
      try (Stream<Path> threads = Files.list(Path.of("/proc", Long.toString(id), "task"))) {
        return threads.count() <= 1;
      } catch (NoSuchFileException _) {
        return true;
      } catch (IOException | UncheckedIOException failure) {
        // Linux reports ESRCH if the process is reaped during the call.
        if (ProcessHandle.of(id).isEmpty()) {
          return true;
        }
        throw failure;
      }
    }

    boolean isPaused() throws IOException {
      return state(id) == 'T';
    }

    /// On Linux the kernel's own start time, in ticks since a named boot: unlike a date it does not
    /// move when the clock is set.
    private static Optional<String> birth(ProcessHandle process) throws IOException {
      Optional<String> stat = stat(process.pid());
      if (stat.isPresent()) {
        String boot = Files.exists(BOOT) ? Files.readString(BOOT).strip().substring(0, 8) : "boot";
        return Optional.of(boot + "+" + stat.get().split(" ", -1)[BIRTH]);
      }
      return process.info().startInstant().map(instant -> "t" + instant.toEpochMilli());
    }

    /// The kernel's letter for what the process does; a space where there is no way to know.
    private static char state(long id) throws IOException {
      return stat(id).map(text -> text.charAt(0)).orElseGet(() -> stateByPs(id));
    }

    /// What follows the name in `/proc/ID/stat`; the name is in brackets and may hold anything.
    private static Optional<String> stat(long id) throws IOException {
      try {
        String text = Files.readString(Path.of("/proc", Long.toString(id), "stat"));
        return Optional.of(text.substring(text.lastIndexOf(')') + 2));
      } catch (NoSuchFileException _) {
        return Optional.empty();
      } catch (IOException gone) {
        // A process that ends between open and read.
        if (ProcessHandle.of(id).isEmpty()) {
          return Optional.empty();
        }
        throw gone;
      }
    }

    private static char stateByPs(long id) {
      try {
        Process ps = new ProcessBuilder("ps", "-o", "state=", "-p", Long.toString(id)).start();
        String answer =
            new String(ps.getInputStream().readAllBytes(), StandardCharsets.US_ASCII).strip();
        return answer.isEmpty() ? ' ' : answer.charAt(0);
      } catch (IOException _) {
        return ' ';
      }
    }
  }
}
