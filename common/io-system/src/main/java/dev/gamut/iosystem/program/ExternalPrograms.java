package dev.gamut.iosystem.program;

import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.ServerSocket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Programs of others that are found here, or made with others that are.
public final class ExternalPrograms {
  private static final long BUILD_SECONDS = 600;

  private ExternalPrograms() {}

  /// The folder where what was built once is kept, by the conventions of the system.
  public static Path cache() {
    String base = System.getenv("XDG_CACHE_HOME");
    Path caches =
        base == null || base.isBlank()
            ? Path.of(System.getProperty("user.home"), ".cache")
            : Path.of(base);
    return caches.resolve("gamut").resolve("peers");
  }

  public static @Nullable Path onPath(String name) {
    String path = System.getenv("PATH");
    for (String folder : path == null ? new String[0] : path.split(":", -1)) {
      Path candidate = Path.of(folder).resolve(name);
      if (!folder.isEmpty() && Files.isExecutable(candidate)) {
        return candidate;
      }
    }
    return null;
  }

  /// A file of this build that lies beside a class.
  public static String resource(Class<?> beside, String name) {
    try (InputStream in = Objects.requireNonNull(beside.getResourceAsStream(name), name)) {
      return new String(in.readAllBytes(), StandardCharsets.UTF_8);
    } catch (IOException broken) {
      throw new UncheckedIOException("cannot read this build", broken);
    }
  }

  /// Runs a command that makes something in a folder, for ten minutes at most; what it says is
  /// added to the file `log` there.
  ///
  /// @return whether it succeeded
  public static boolean run(Path folder, List<String> command)
      throws IOException, InterruptedException {
    Process process =
        new ProcessBuilder(command)
            .directory(folder.toFile())
            .redirectErrorStream(true)
            .redirectOutput(ProcessBuilder.Redirect.appendTo(folder.resolve("log").toFile()))
            .start();
    return succeeds(process, BUILD_SECONDS);
  }

  /// Builds a program with Go from one file and the newest of a module that it imports.
  ///
  /// @param folder where it is built; what Go says is in the file `log` there
  public static boolean build(Path go, Path folder, String main, String module, Path binary)
      throws IOException, InterruptedException {
    Files.createDirectories(folder);
    Files.writeString(folder.resolve("main.go"), main);
    Files.writeString(folder.resolve("go.mod"), "module gamut/peer/" + binary.getFileName() + "\n");
    return run(folder, List.of(go.toString(), "get", module + "@latest"))
        && run(folder, List.of(go.toString(), "build", "-o", binary.toString(), "."));
  }

  /// Waits for a process, and ends it when its time is over.
  public static boolean succeeds(Process process, long seconds) throws InterruptedException {
    try {
      return process.waitFor(seconds, TimeUnit.SECONDS) && process.exitValue() == 0;
    } finally {
      process.destroyForcibly();
    }
  }

  /// Folders that a comparison fills and removes.
  public static final class Folders {
    private Folders() {}

    public static void delete(Path folder) {
      if (!Files.exists(folder)) {
        return;
      }
      try (var paths = Files.walk(folder)) {
        for (Path path : paths.sorted(Comparator.reverseOrder()).toList()) {
          Files.deleteIfExists(path);
        }
      } catch (IOException failure) {
        throw new UncheckedIOException("cannot remove " + folder, failure);
      }
    }
  }

  /// Programs of others unpacked from Debian's packages into a folder, instead of installed.
  ///
  /// @param root holds their files as `/` would
  public record DebianPackages(Path root) {
    /// Fetches and unpacks them, in this order.
    ///
    /// @return null if that went well; otherwise why not, in words
    public @Nullable String fetch(List<String> names) throws IOException, InterruptedException {
      if (ExternalPrograms.onPath("apt-get") == null
          || ExternalPrograms.onPath("dpkg-deb") == null) {
        return "cannot download the Debian package: apt-get not found";
      }
      Path folder = Files.createDirectories(root.resolve("package"));
      List<String> download = new ArrayList<>(List.of("apt-get", "download"));
      download.addAll(names);
      boolean isDone = ExternalPrograms.run(folder, download);
      try (Stream<Path> files = Files.list(folder)) {
        for (Path file : files.filter(each -> each.toString().endsWith(".deb")).sorted().toList()) {
          isDone &=
              ExternalPrograms.run(
                  folder, List.of("dpkg-deb", "-x", file.toString(), root.toString()));
        }
      }
      return isDone
          ? null
          : "cannot download the Debian package (log: " + folder.resolve("log") + ")";
    }

    /// The variables that their programs need to find their libraries.
    public Map<String, String> environment() throws IOException {
      Path libraries = root.resolve("usr/lib");
      if (!Files.isDirectory(libraries)) {
        return Map.of();
      }
      try (Stream<Path> folders = Files.list(libraries)) {
        String path =
            String.join(
                ":", folders.filter(Files::isDirectory).map(Path::toString).sorted().toList());
        return Map.of("LD_LIBRARY_PATH", path);
      }
    }
  }

  /// The processes of a peer's nodes: started with a log each, measured, and ended by their ids,
  /// also when this process is interrupted.
  public static final class NodeProcesses implements AutoCloseable {
    private final List<Process> processes = new ArrayList<>();
    private final Thread lastResort = new Thread(this::killAll, "end node processes");

    public NodeProcesses() {
      Runtime.getRuntime().addShutdownHook(lastResort);
    }

    public void start(List<String> command, Map<String, String> environment, Path log)
        throws IOException {
      ProcessBuilder builder = new ProcessBuilder(command);
      builder.environment().putAll(environment);
      builder.redirectErrorStream(true).redirectOutput(log.toFile());
      builder.redirectInput(ProcessBuilder.Redirect.from(new File("/dev/null")));
      processes.add(builder.start());
    }

    /// The first that has ended, if one has: a node that cannot start.
    public Optional<Process> ended() {
      return processes.stream().filter(process -> !process.isAlive()).findFirst();
    }

    /// Returns the process IDs.
    public List<Long> ids() {
      return processes.stream().map(Process::pid).toList();
    }

    /// With what they have started themselves; on Linux also with what of that has ended.
    public double cpuSeconds() {
      double ended = processes.stream().mapToDouble(NodeProcesses::endedChildrenSeconds).sum();
      return ended
          + processes.stream()
              .flatMap(
                  process -> Stream.concat(Stream.of(process.toHandle()), process.descendants()))
              .mapToDouble(NodeProcesses::cpuSeconds)
              .sum();
    }

    /// Of one process without others; nothing for one that has ended.
    public static double cpuSeconds(ProcessHandle process) {
      return process.info().totalCpuDuration().orElse(Duration.ZERO).toNanos() / 1e9;
    }

    public static double cpuSeconds(List<Long> processes) {
      return processes.stream()
          .flatMap(id -> ProcessHandle.of(id).stream())
          .mapToDouble(NodeProcesses::cpuSeconds)
          .sum();
    }

    /// The 16th and 17th field of Linux's `stat` of a process, in hundredths of a second. The
    /// second is a name in parentheses, which may have spaces.
    private static double endedChildrenSeconds(Process process) {
      try {
        String stat = Files.readString(Path.of("/proc", "" + process.pid(), "stat"));
        String[] fields = stat.substring(stat.lastIndexOf(')') + 2).split(" ", -1);
        return (Long.parseLong(fields[13]) + Long.parseLong(fields[14])) / 100.0;
      } catch (IOException unused) {
        return 0;
      }
    }

    /// The end of a log, without stack traces; nothing if there is none.
    public static String lastWords(Path log) throws IOException {
      if (!Files.exists(log)) {
        return "";
      }
      List<String> lines = new ArrayList<>(Files.readAllLines(log, StandardCharsets.UTF_8));
      lines.removeIf(line -> line.startsWith("\tat "));
      return String.join(" / ", lines.subList(Math.max(0, lines.size() - 3), lines.size()));
    }

    @Override
    public void close() {
      processes.forEach(Process::destroy);
      try {
        for (Process process : processes) {
          boolean gone = process.waitFor(5, TimeUnit.SECONDS);
          if (!gone) {
            process.destroyForcibly().waitFor(5, TimeUnit.SECONDS);
          }
        }
      } catch (InterruptedException unused) {
        Thread.currentThread().interrupt();
      }
      killAll();
      processes.clear();
      if (!Thread.currentThread().isInterrupted()) {
        removeLastResort();
      }
    }

    private void removeLastResort() {
      try {
        Runtime.getRuntime().removeShutdownHook(lastResort);
      } catch (IllegalStateException unused) {
        // This process is ending already, and the hook finds nothing left to end.
      }
    }

    private void killAll() {
      processes.forEach(Process::destroyForcibly);
    }

    /// Ports of this machine on which nobody listens. All are bound at once, so that none is given
    /// twice.
    public static List<Integer> freePorts(int count) throws IOException {
      List<ServerSocket> sockets = new ArrayList<>();
      try {
        List<Integer> ports = new ArrayList<>();
        for (int i = 0; i < count; i++) {
          ServerSocket socket = new ServerSocket(0);
          sockets.add(socket);
          ports.add(socket.getLocalPort());
        }
        return ports;
      } finally {
        for (ServerSocket socket : sockets) {
          socket.close();
        }
      }
    }
  }
}
