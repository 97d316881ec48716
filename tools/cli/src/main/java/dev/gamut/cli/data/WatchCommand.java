package dev.gamut.cli.data;

import dev.gamut.backup.item.ExportedItemFields;
import dev.gamut.base.Frontier;
import dev.gamut.base.Json;
import dev.gamut.cli.CommandException;
import dev.gamut.cli.ExitCode;
import dev.gamut.cli.Interruption;
import dev.gamut.cli.TcpClient;
import dev.gamut.client.ChangeEvent;
import dev.gamut.client.Changes;
import dev.gamut.client.GamutException;
import dev.gamut.model.ChangePosition;
import dev.gamut.model.Item;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

@Command(
    name = "watch",
    description = {
      "Stream a table's change feed.",
      "",
      "Prints each change's key, new value and, if stored, previous value. Changes to the same"
          + " key arrive in order. For leaderless and multi-leader tables, the feed reflects one"
          + " replica and can contain duplicates. The table must have a change feed: enable it"
          + " with --changes 1d in `gamut table create` or `gamut table alter`. With --output"
          + " json, each line is a JSON object that also contains the version, time and position."
          + " You can resume from a position on any node."
    },
    footer = {
      "",
      "Examples:",
      "  gamut watch orders",
      "  gamut watch orders --from start --output json",
      "  gamut watch orders --from start --limit 100",
      "",
      "Exit codes: 0 --limit was reached; 1 the table was not found, or the changes after the"
          + " position are no longer retained; 2 the table has no change feed, or the position is"
          + " invalid; 4 no change arrived within --wait."
    })
public final class WatchCommand extends DataCommand.OfTable {
  private static final Duration LOOK = Duration.ofMillis(250);

  /// How long a signal waits for the output, which may be a pipe that nobody reads.
  private static final long STOP_SECONDS_MAX = 3;

  @Option(
      names = "--from",
      paramLabel = "WHERE",
      preprocessor = TokenArgument.class,
      description =
          "Where to start: start (the oldest retained change), now, or a position. Default: now.")
  private String from = "now";

  @Option(
      names = "--limit",
      paramLabel = "N",
      description = "Exit after this many changes. Default: no limit.")
  private long limit = Long.MAX_VALUE;

  @Option(
      names = "--wait",
      paramLabel = "TIME",
      description =
          "Exit if no change arrives for this long, such as 10s or 5m. Default: wait"
              + " indefinitely.")
  private @Nullable String wait;

  @Override
  public ExitCode run(TcpClient client) throws InterruptedException {
    if (limit < 1) {
      throw CommandException.usage(
          "--limit is " + limit, "It must be at least 1. Omit it for no limit.");
    }
    long given = wait == null ? 0 : TypedValues.ttl("--wait", wait).toNanos();
    long waitNanos = given == 0 ? Long.MAX_VALUE : given;
    ChangePosition start = position();
    try (Changes changes = client.table(tableName, connection.timeoutNanos()).changes(start)) {
      Progress progress = new Progress(changes.position());
      try (Interruption _ = new Interruption(progress::stop)) {
        ExitCode code = print(changes, progress, waitNanos);

        progress.report();
        return code;
      }
    } catch (GamutException failure) {
      throw Replies.failed(failure);
    }
  }

  private ExitCode print(Changes changes, Progress progress, long waitNanos) {
    long idleSince = System.nanoTime();
    long count = 0;
    while (count < limit && !(progress.isStopping && changes.isPositionExact())) {
      ChangeEvent change = changes.poll(LOOK).orElse(null);
      if (change != null) {
        say(change);
        count++;
        idleSince = System.nanoTime();
      }
      progress.printed = changes.position();
      if (change == null && System.nanoTime() - idleSince > waitNanos) {
        return ExitCode.UNAVAILABLE;
      }
    }
    return ExitCode.DONE;
  }

  /// The position behind the last printed change, which is reported once at the end.
  private final class Progress {
    private final AtomicBoolean isReporting = new AtomicBoolean();
    private final CompletableFuture<Void> reported = new CompletableFuture<>();
    private volatile ChangePosition printed;
    private volatile boolean isStopping;

    Progress(ChangePosition start) {
      printed = start;
    }

    /// Lets the loop finish on SIGINT or SIGTERM, so that the position matches the output.
    void stop() {
      isStopping = true;
      reported.completeOnTimeout(null, STOP_SECONDS_MAX, TimeUnit.SECONDS).join();
      report();
    }

    void report() {
      if (!isReporting.getAndSet(true)) {
        sayHowToGoOn(printed);
        reported.complete(null);
      }
    }
  }

  private ChangePosition position() {
    try {
      return ChangePosition.parse(from);
    } catch (IllegalArgumentException wrong) {
      throw CommandException.usage("--from: " + wrong.getMessage(), "");
    }
  }

  private void say(ChangeEvent change) {
    if (!output.isJson()) {
      output.say(
          Replies.shown(change.key())
              + "\t"
              + shown(change.siblings(), change.isExpiry() ? "(expired)" : "(deleted)")
              + "\t"
              + (change.isBeforeOmitted()
                  ? "(not stored)"
                  : shown(change.siblingsBefore(), "(new)")),
          Map.of());
      return;
    }
    Map<String, Object> fields = new LinkedHashMap<>();
    ExportedItemFields.put(fields, change.key());
    if (change.siblings().isEmpty()) {
      fields.put(change.isExpiry() ? "expired" : "deleted", true);
    }
    put(fields, change.siblings(), change.context().seen());
    change.expires().ifPresent(when -> fields.put("expires", when.toString()));
    if (change.isBeforeOmitted()) {
      fields.put("beforeOmitted", true);
    } else if (!change.siblingsBefore().isEmpty()) {
      Map<String, Object> before = new LinkedHashMap<>();
      put(before, change.siblingsBefore(), Frontier.EMPTY);
      fields.put("before", before);
    }
    fields.put("version", change.version().token());
    fields.put("time", change.time().toString());
    fields.put("position", change.position().toString());
    output.say("", fields);
  }

  /// @param seen what a write that hands it back replaces; several values have it with them
  private static void put(Map<String, Object> fields, List<Item.Sibling> values, Frontier seen) {
    if (values.size() == 1) {
      ExportedItemFields.put(fields, values.getFirst().value());
    } else if (!values.isEmpty()) {
      ExportedItemFields.put(fields, new Item(values, seen), false);
    }
  }

  /// Concurrent values of a leaderless table stand side by side.
  private static String shown(List<Item.Sibling> values, String none) {
    return values.isEmpty()
        ? none
        : values.stream()
            .map(sibling -> Replies.shown(sibling.value()))
            .collect(Collectors.joining(" | "));
  }

  /// Not a line of the answer: whoever counts lines counts changes.
  private void sayHowToGoOn(ChangePosition read) {
    output.progress(
        output.isJson()
            ? Json.write(Map.of("position", read.toString()))
            : "(to resume: --from " + read + ")");
  }
}
