package dev.gamut.cli.lock;

import dev.gamut.base.Text;
import dev.gamut.cli.CommandException;
import dev.gamut.client.HeldLock;
import dev.gamut.iosystem.program.ExternalPrograms;
import java.io.BufferedReader;
import java.io.File;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jline.utils.Signals;
import org.jspecify.annotations.Nullable;

/// A program that runs only while a lock is held. When the lease is about to end without news of
/// the cluster, a quarter of it or 5 seconds before, the program is told to end, and killed after
/// half of that time: so that it is gone before anybody else gets the lock.
///
/// @param command the program and its arguments
public record LockedProgram(List<String> command) {
  private static final Duration MARGIN_MAX = Duration.ofSeconds(5);

  /// How a program ended.
  ///
  /// @param lost what became of the lock, if it was lost before
  record End(int exit, @Nullable Loss lost) {}

  /// Why a lock was lost.
  ///
  /// @param hasBegun whether the program had begun before
  record Loss(String why, boolean hasBegun) {
    @Override
    public String toString() {
      return (hasBegun
              ? "was lost, and the program was terminated: "
              : "was lost before the program started: ")
          + why;
    }
  }

  public LockedProgram {
    command = List.copyOf(command);
  }

  /// Refuses a program that is not there, before anybody waits for a lock to run it.
  void requireThere() {
    String name = command.getFirst();
    if (!exists(name)) {
      throw CommandException.usage(
          "program " + name + " was not found or is not executable",
          name.contains(File.separator)
              ? "Check that the file exists and is executable: chmod +x " + name
              : "It is not on the PATH. To run a file in the current directory, use ./" + name);
    }
  }

  /// Returns whether a path, or a name on the `PATH`, is an executable file.
  public static boolean exists(String name) {
    if (name.contains(File.separator)) {
      return isProgram(Path.of(name));
    }
    String path = System.getenv("PATH");
    return path != null
        && Stream.of(path.split(File.pathSeparator, -1))
            .anyMatch(directory -> isProgram(Path.of(directory, name)));
  }

  private static boolean isProgram(Path file) {
    return Files.isRegularFile(file) && Files.isExecutable(file);
  }

  /// Runs it in this process's terminal and with its streams, and returns when it has ended.
  End run(HeldLock lock, Duration lease) throws IOException, InterruptedException {
    Duration quarter = lease.dividedBy(4);
    Duration margin = quarter.compareTo(MARGIN_MAX) < 0 ? quarter : MARGIN_MAX;
    LockWatch watch = new LockWatch(lock, margin);
    try (ProgramGuard guard = ProgramGuard.start();
        SignalRelay _ = new SignalRelay(guard::passOn)) {
      ProcessBuilder builder = new ProcessBuilder(guard.gated(command)).inheritIO();
      builder.environment().put("GAMUT_LOCK", lock.name());
      builder.environment().put("GAMUT_FENCING_TOKEN", Long.toString(lock.fencingToken()));
      Process program = builder.start();
      try {
        return watch.await(program, guard);
      } catch (InterruptedException e) {
        guard.allow(() -> Duration.ZERO);
        var _ = guard.awaitEnd();
        throw e;
      } finally {
        end(program);
      }
    }
  }

  /// The lock is given up after this: nothing of the program may be left then.
  private static void end(Process program) {
    if (program.isAlive()) {
      program.descendants().forEach(ProcessHandle::destroyForcibly);
      program.destroyForcibly().onExit().join();
    }
  }

  /// Looks after a lock while a program runs under it, and notices when this process was paused.
  static final class LockWatch {
    private static final long LOOK_MILLIS = 50;

    private final HeldLock lock;

    /// Of the lease: what is left of it when the program has to end.
    private final Duration margin;

    private long allowedUntil;
    private long lookedNanos = System.nanoTime();

    /// Whether the time was over because this process was paused.
    private boolean isPaused;

    /// @param lock one that was just got: when little is left of it, there was a pause since
    LockWatch(HeldLock lock, Duration margin) {
      this.lock = lock;
      this.margin = margin;
      this.allowedUntil = lookedNanos + left().toNanos();
      this.isPaused = allowedUntil - lookedNanos <= 0;
    }

    private Duration left() {
      return lock.remaining().minus(margin);
    }

    /// Has the guard let the program run for as long as the lock is held for certain. Once the
    /// guard ends it, that is not taken back.
    LockedProgram.End await(Process program, ProgramGuard guard) throws InterruptedException {
      guard.watch(program, margin.dividedBy(2));
      guard.allow(this::left);
      while (!program.waitFor(LOOK_MILLIS, TimeUnit.MILLISECONDS)) {
        long now = look();
        boolean isAllowed = now - allowedUntil < 0;
        long until = now + left().toNanos();
        if (isAllowed && !lock.isHeld()) {
          allowedUntil = now;
          guard.allow(() -> Duration.ZERO);
        } else if (isAllowed && until - allowedUntil > margin.toNanos() / 4) {
          allowedUntil = until;
          guard.allow(this::left);
        }
      }
      look();
      ProgramGuard.Ending end = guard.awaitEnd();
      return new LockedProgram.End(
          program.exitValue(),
          end == ProgramGuard.Ending.BY_ITSELF
              ? null
              : new LockedProgram.Loss(reason(), end == ProgramGuard.Ending.TIME_UP));
    }

    private long look() {
      long now = System.nanoTime();
      if (lookedNanos - allowedUntil < 0 && now - allowedUntil >= 0) {
        isPaused = now - lookedNanos > margin.toNanos();
      }
      lookedNanos = now;
      return now;
    }

    private String reason() {
      if (isPaused) {
        return "this command was paused for too long";
      }
      String[] reason = {"the cluster was unreachable for most of the lease"};
      if (!lock.isHeld()) {
        lock.onLost(why -> reason[0] = why);
      }
      return reason[0];
    }
  }

  /// Passes Ctrl-C and SIGTERM on to the program that this process runs, instead of ending, until
  /// closed. SIGHUP ends this process, and the program with it, unless both ignore it under
  /// `nohup`.
  static final class SignalRelay implements AutoCloseable {
    private static final Path PROCESS = Path.of("/proc/self/stat");

    /// Of the fields after the name of the process: its group, and the one that has the terminal.
    private static final int GROUP = 2;

    private static final int TERMINAL_GROUP = 5;

    private final Map<String, Object> before = new LinkedHashMap<>();

    SignalRelay(Consumer<String> program) {
      register("TERM", () -> program.accept("TERM"));
      register(
          "INT",
          () -> {
            // The terminal tells all that run in its foreground, the program among them.
            if (!isInForeground()) {
              program.accept("INT");
            }
          });
    }

    private void register(String signal, Runnable task) {
      before.put(signal, Signals.register(signal, task));
    }

    private static boolean isInForeground() {
      try {
        String state = Files.readString(PROCESS);
        String[] fields = state.substring(state.lastIndexOf(')') + 2).split(" ", -1);
        return fields[GROUP].equals(fields[TERMINAL_GROUP]);
      } catch (IOException _) {
        // Without this file, as on macOS, Ctrl-C is by far the likeliest.
        return true;
      }
    }

    @Override
    public void close() {
      before.forEach(Signals::unregister);
    }
  }

  /// A process beside the program that runs under a lock. It ends the program in time even if this
  /// process cannot, because it is paused or was killed. `guard.sh` says how they speak.
  static final class ProgramGuard implements AutoCloseable {
    /// Waits at the gate until the guard knows it, and becomes the program.
    private static final String GATED = "read -r _ <\"$0\" && exec \"$@\"";

    private static final Path UPTIME = Path.of("/proc/uptime");

    /// How a program ended.
    enum Ending {
      BY_ITSELF,
      /// Its time was up.
      TIME_UP,
      /// Its time was up before it had begun.
      NEVER_BEGAN
    }

    private final Process shell;
    private final OutputStream orders;
    private final String gate;
    private boolean isTold;

    private ProgramGuard(Process shell, String gate) {
      this.shell = shell;
      this.orders = shell.getOutputStream();
      this.gate = gate;
    }

    static ProgramGuard start() throws IOException {
      Path gate = Path.of(System.getProperty("java.io.tmpdir"), "gamut-lock-" + UUID.randomUUID());
      Process shell =
          new ProcessBuilder(
                  "sh",
                  "-c",
                  ExternalPrograms.resource(ProgramGuard.class, "guard.sh"),
                  gate.toString())
              .redirectError(ProcessBuilder.Redirect.DISCARD)
              .start();
      try (BufferedReader answer = shell.inputReader()) {
        if (!"ready".equals(answer.readLine())) {
          throw CommandException.unavailable(
              "cannot supervise the program: failed to create a named pipe at " + gate,
              "Check that the directory is writable and that mkfifo is installed.");
        }
      }
      return new ProgramGuard(shell, gate.toString());
    }

    /// A command that begins once the guard watches it.
    List<String> gated(List<String> command) {
      List<String> gated = new ArrayList<>(List.of("sh", "-c", GATED, gate));
      gated.addAll(command);
      return gated;
    }

    /// @param grace for how long the program may clean up once it is told to end
    void watch(Process program, Duration grace) {
      say("program " + program.pid() + " " + seconds(grace.dividedBy(5)));
    }

    /// Lets the program run for so long from now on, and then ends it. However long this process is
    /// paused meanwhile, that gets no longer.
    ///
    /// @param time asked for after the clock was read
    void allow(Supplier<Duration> time) {
      long since = clock();
      say("lasts " + Math.max(0, time.get().toMillis() / 10) + " " + since);
    }

    /// In hundredths of a second, as the guard reads it too: since the machine began, or where that
    /// is not to be had the time of day, in whole seconds.
    private static long clock() {
      try {
        String uptime = Files.readString(UPTIME);
        return Long.parseLong(uptime.substring(0, uptime.indexOf(' ')).replace(".", ""));
      } catch (IOException _) {
        return System.currentTimeMillis() / 1000 * 100;
      }
    }

    private static String seconds(Duration time) {
      return Text.format("%.3f", time.toMillis() / 1e3);
    }

    /// Sends the program a signal, also if it begins only later.
    ///
    /// @param name as in `TERM`
    void passOn(String name) {
      say("signal " + name);
    }

    /// A line at a time, from whichever thread.
    private void say(String order) {
      try {
        orders.write((order + "\n").getBytes(StandardCharsets.UTF_8));
        orders.flush();
      } catch (IOException e) {
        throw CommandException.unavailable(
            "the shell that supervises the program has exited: " + e.getMessage(),
            "The program was terminated so that it cannot outlive its lock.");
      }
    }

    /// Once the program has ended, or its time is up. Returns when nothing is left of a program
    /// whose time was up.
    Ending awaitEnd() throws InterruptedException {
      close();
      return switch (shell.waitFor()) {
        case 3 -> Ending.TIME_UP;
        case 4 -> Ending.NEVER_BEGAN;
        default -> Ending.BY_ITSELF;
      };
    }

    /// Once the program has ended.
    @Override
    public void close() {
      if (!isTold && shell.isAlive()) {
        isTold = true;
        say("end");
      }
    }
  }
}
