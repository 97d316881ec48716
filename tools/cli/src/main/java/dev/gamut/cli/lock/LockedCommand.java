package dev.gamut.cli.lock;

import dev.gamut.base.Text;
import dev.gamut.cli.CommandException;
import dev.gamut.cli.ConnectionOptions;
import dev.gamut.cli.ExitCode;
import dev.gamut.cli.Interruption;
import dev.gamut.cli.OutputOptions;
import dev.gamut.cli.TcpClient;
import dev.gamut.cli.data.Replies;
import dev.gamut.cli.diagnosis.Diagnosis;
import dev.gamut.cli.lock.LockedCommand.Times;
import dev.gamut.cli.lock.LocksCommand.LockList;
import dev.gamut.client.DistributedLock;
import dev.gamut.client.GamutException;
import dev.gamut.client.HeldLock;
import dev.gamut.model.Refusal;
import dev.gamut.model.lock.LockView;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Stack;
import java.util.concurrent.Callable;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.IParameterPreprocessor;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/// A command that runs a program while it holds a lock.
public abstract class LockedCommand implements Callable<Integer> {
  @Mixin OutputOptions output = new OutputOptions();
  @Mixin ConnectionOptions connection = new ConnectionOptions();

  @Spec private CommandSpec command = CommandSpec.create();

  @Parameters(index = "0", paramLabel = "NAME", description = "The lock name: 1 to 200 characters.")
  private String name = "";

  @Parameters(
      index = "1..*",
      arity = "1..*",
      paramLabel = "PROGRAM",
      preprocessor = WholeProgram.class,
      description = "The program and its arguments.")
  private List<String> program = new ArrayList<>();

  @Option(
      names = "--lease",
      paramLabel = "TIME",
      description =
          "Lease duration, such as 500ms, 15s or 1h. The lock is released if this command does"
              + " not renew it for that long. Default: 10s.")
  private String lease = "10s";

  /// Takes the program and all that follows it, options too: they are not for this command.
  static final class WholeProgram implements IParameterPreprocessor {
    @Override
    public boolean preprocess(
        Stack<String> arguments, CommandSpec command, ArgSpec program, Map<String, Object> info) {
      List<String> all = new ArrayList<>(arguments).reversed();
      arguments.clear();
      program.setValue(all);
      return true;
    }
  }

  /// Runs the program as the command has it, and returns its exit code.
  abstract int run(LockedProgram run, DistributedLock lock)
      throws IOException, InterruptedException;

  int permits() {
    return 1;
  }

  final Duration lease() {
    return Times.parse("--lease", lease);
  }

  @Override
  public final Integer call() throws IOException, InterruptedException {
    LockedProgram run = new LockedProgram(program);
    run.requireThere();
    try (TcpClient client = connection.open();
        Interruption _ = Interruption.ofThisThread()) {
      try {
        return run(run, lock(client));
      } catch (GamutException.InterruptedCallException _) {
        giveUp(client);
        throw new InterruptedException();
      } catch (GamutException e) {
        throw Diagnosis.explain(failure(e), command, client, connection);
      } catch (CommandException e) {
        throw Diagnosis.explain(e, command, client, connection);
      }
    }
  }

  private DistributedLock lock(TcpClient client) throws InterruptedException {
    DistributedLock lock;
    try {
      lock = client.locks().semaphore(name, permits()).withLease(lease());
    } catch (IllegalArgumentException e) {
      throw CommandException.usage(e.getMessage() + "", "");
    }
    // Whether there is a cluster is found out in the time that --timeout gives.
    var _ = LockList.find(client, name, connection.timeoutNanos());
    return lock;
  }

  /// The client has sent the release of its claim when it is interrupted. Whatever is asked next is
  /// answered after that, and only then the connection may end.
  private void giveUp(TcpClient client) throws InterruptedException {
    var _ = Thread.interrupted();
    var _ = LockList.find(client, name, Duration.ofSeconds(1).toNanos());
  }

  /// Exit code 1 says that others hold the lock, and nothing else: scripts go on then.
  private static CommandException failure(GamutException e) throws InterruptedException {
    CommandException failure = Replies.failed(e);
    return e instanceof GamutException.LockBusyException || failure.exit() == ExitCode.USAGE
        ? failure
        : CommandException.of(Refusal.UNAVAILABLE, failure.text(), "");
  }

  /// The lock, if nobody else has it. Otherwise says who does.
  ///
  /// @param instead what happens now, as in "waiting"
  final @Nullable HeldLock tryAcquire(DistributedLock lock, String instead) {
    Optional<HeldLock> held = lock.tryAcquire();
    if (held.isEmpty()) {
      output.progress(instead + ": " + holders(lock));
    }
    return held.orElse(null);
  }

  static String holders(DistributedLock lock) {
    Optional<LockView> view = lock.view();
    return Text.format(
        "'%s' is %s",
        lock.name(),
        view.isEmpty()
            ? "being released"
            : Text.visible(view.get().heldBy(System.currentTimeMillis())));
  }

  /// Times as options have them: `500ms`, `10s`, `5m` or `1h`; seconds without a unit.
  static final class Times {
    private static final Pattern TEXT = Pattern.compile("(\\d{1,9})(ms|s|m|h|)");

    /// A hundred years: longer times do not fit where nanoseconds are counted.
    private static final Duration MAX = Duration.ofDays(36_500);

    private Times() {}

    static Duration parse(String option, String text) {
      Matcher time = TEXT.matcher(text);
      if (!time.matches()) {
        throw CommandException.usage(
            option + " is '" + text + "', which is not a valid duration",
            "Use a value such as 500ms, 10s, 5m or 1h.");
      }
      long count = Long.parseLong(time.group(1));
      Duration duration =
          switch (time.group(2)) {
            case "ms" -> Duration.ofMillis(count);
            case "m" -> Duration.ofMinutes(count);
            case "h" -> Duration.ofHours(count);
            default -> Duration.ofSeconds(count);
          };
      if (duration.compareTo(MAX) > 0) {
        throw CommandException.usage(
            option + " is " + text + ", which exceeds the maximum of " + MAX.toDays() + " days",
            "Specify a shorter duration.");
      }
      return duration;
    }
  }

  /// `gamut lock`.
  @Command(
      name = "lock",
      customSynopsis = {
        "gamut lock [OPTIONS] NAME -- PROGRAM...",
        "       gamut lock list [OPTIONS]",
        "       gamut lock release [OPTIONS] NAME"
      },
      description = {
        "Run a program while holding a distributed lock.",
        "",
        "Waiting clients acquire the lock in request order. The program's environment contains"
            + " GAMUT_LOCK, the lock name, and GAMUT_FENCING_TOKEN, a number greater than that of"
            + " every previous holder. Ctrl-C and SIGTERM are forwarded to the program, and the"
            + " lock is released when it exits.",
        "",
        "If the cluster is unreachable for most of the lease, or the lock is released manually,"
            + " the program receives SIGTERM, followed by SIGKILL up to 3 seconds later. The same"
            + " happens if this command is paused or killed with SIGKILL. Child processes are"
            + " terminated too, unless they have detached."
      },
      footer = {
        "",
        "Examples:",
        "  gamut lock backup -- ./nightly.sh",
        "  gamut lock backup --no-wait -- ./nightly.sh",
        "  gamut lock imports --permits 4 --wait 10m --lease 30s -- ./import.sh cities.csv",
        "  gamut lock list",
        "  gamut lock release imports",
        "",
        "Exit codes: the program's exit code, or 128 plus the signal number if a signal"
            + " terminated it; 1 the lock is held by another client, or was lost; 2 invalid"
            + " usage, or the program was not found; 4 timed out."
      })
  public static final class Lock extends LockedCommand {
    @Option(
        names = "--no-wait",
        description = "Exit with 1 instead of waiting if the lock is held.")
    private boolean isImpatient;

    @Option(
        names = "--wait",
        paramLabel = "TIME",
        description = "Maximum time to wait for the lock, such as 10s or 5m. Default: no limit.")
    private @Nullable String wait;

    @Option(
        names = "--permits",
        paramLabel = "N",
        description =
            "Maximum number of concurrent holders (a semaphore). All clients must specify the"
                + " same number. Default: 1.")
    private int permits = 1;

    @Override
    int permits() {
      return permits;
    }

    @Override
    int run(LockedProgram program, DistributedLock lock) throws IOException, InterruptedException {
      try (HeldLock held = acquire(lock)) {
        LockedProgram.End end = program.run(held, lease());
        LockedProgram.Loss lost = end.lost();
        if (lost != null) {
          throw CommandException.refused(
              "lock '" + lock.name() + "' " + lost,
              lost.hasBegun()
                  ? "The program may have done part of its work."
                  : "Run the command again.");
        }
        return end.exit();
      }
    }

    private HeldLock acquire(DistributedLock lock) {
      Duration longest = wait == null ? null : Times.parse("--wait", wait);
      if (isImpatient || (longest != null && longest.isZero())) {
        return lock.tryAcquire()
            .orElseThrow(
                () ->
                    CommandException.refused(
                        holders(lock), "To wait for the lock, omit --no-wait or use --wait 10s."));
      }
      HeldLock free = tryAcquire(lock, "waiting");
      if (free != null) {
        return free;
      }
      return longest == null ? lock.acquire() : lock.acquire(longest);
    }
  }

  /// `gamut elect`.
  @Command(
      name = "elect",
      description = {
        "Run a program on one elected machine, with automatic failover.",
        "",
        "Start the same command on each machine. The elected leader runs the program, and the"
            + " others stand by. When the program exits, so does the command, and the next"
            + " candidate becomes the leader. If the command loses leadership, because the"
            + " cluster is unreachable for most of the lease or the lock is released manually, it"
            + " terminates the program before another instance starts, and stands by again.",
        "",
        "An election uses the lock of the same name. See `gamut lock --help` for the program's"
            + " environment and how it is terminated."
      },
      footer = {
        "",
        "Examples:",
        "  gamut elect scheduler -- ./scheduler",
        "  gamut elect scheduler --lease 3s -- ./scheduler --port 8080",
        "",
        "Exit codes: the program's exit code, or 128 plus the signal number if a signal"
            + " terminated it; 2 invalid usage, or the program was not found; 4 timed out."
      })
  public static final class Elect extends LockedCommand {
    @Override
    int run(LockedProgram program, DistributedLock lock) throws IOException, InterruptedException {
      HeldLock free = tryAcquire(lock, "standing by");
      HeldLock next = free == null ? lock.acquire() : free;
      while (true) {
        try (HeldLock held = next) {
          output.progress(
              Text.format("leading: '%s' (fencing token %d)", lock.name(), held.fencingToken()));
          LockedProgram.End end = program.run(held, lease());
          if (end.lost() == null) {
            return end.exit();
          }
          output.progress("standing by again: leadership " + end.lost());
        }
        // However long the cluster is out of reach.
        next = lock.acquire();
      }
    }
  }
}
