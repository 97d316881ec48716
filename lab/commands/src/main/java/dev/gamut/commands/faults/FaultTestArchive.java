package dev.gamut.commands.faults;

import dev.gamut.base.Invariant;
import dev.gamut.cli.ExitCode;
import dev.gamut.commands.faults.workload.FaultTestFindings;
import dev.gamut.commands.faults.workload.FaultTestTableContents;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.random.RandomGenerator;
import tools.jackson.databind.JsonNode;

/// The encrypted continuous archive of a round. The cluster writes it during all faults, and is
/// afterwards restored to random times, each of which must match the acknowledged history.
final class FaultTestArchive {
  private static final int RANDOM_TIMES = 4;
  private static final Duration LAST_POINT_TIMEOUT = Duration.ofMinutes(3);

  /// Times of day have a resolution of a millisecond, and the nodes share this machine's clock.
  private static final long MARGIN_NANOS = 5_000_000;

  private final Round round;
  private final FaultTestFindings findings;
  private final String location;
  private final String key;
  private final Instant startTime = Instant.now();
  private final long startNanos = System.nanoTime();

  FaultTestArchive(Round round, FaultTestFindings findings, Path directory) {
    this.round = round;
    this.findings = findings;
    this.location = directory.resolve("archive").toAbsolutePath().toString();
    this.key = directory.resolve("archive.key").toAbsolutePath().toString();
  }

  void start() throws IOException, InterruptedException {
    round.cli().succeed("backup", "key", "create", key);
    round
        .cli()
        .succeed(
            "backup",
            "schedule",
            "set",
            "--to",
            location,
            "--every",
            "45s",
            "--continuous",
            "--key-file",
            key,
            "--wait");
  }

  /// Waits for a restore point after all writes, and removes the schedule.
  void stop() throws IOException, InterruptedException {
    Instant settled = Instant.now();
    // The first later point may have started earlier.
    Instant first = awaitPointAfter(settled);
    var _ = awaitPointAfter(first);
    round.cli().succeed("backup", "schedule", "remove");
  }

  private Instant awaitPointAfter(Instant time) throws IOException, InterruptedException {
    long deadline = System.nanoTime() + LAST_POINT_TIMEOUT.toNanos();
    while (true) {
      JsonNode schedule = round.cli().succeed("backup", "schedule", "show").json().path("schedule");
      Instant last =
          Instant.parse(schedule.path("lastRestorePoint").asString(Instant.EPOCH.toString()));
      if (last.isAfter(time)) {
        return last;
      }
      if (System.nanoTime() - deadline > 0) {
        throw new IOException("the archive has not caught up: " + schedule);
      }
      Thread.sleep(Duration.ofSeconds(1));
    }
  }

  /// @param current what the tables contained when the clients had stopped
  void verify(FaultTestTableContents current, RandomGenerator random)
      throws IOException, InterruptedException {
    requireIntact();
    List<JsonNode> ranges =
        round
            .cli()
            .succeed("backup", "list", location, "--key-file", key)
            .json()
            .path("ranges")
            .valueStream()
            .filter(range -> range.path("all").asBoolean())
            .toList();
    for (int i = 0; i < RANDOM_TIMES; i++) {
      Instant time = randomTime(ranges, random);
      round.report("restoring the cluster to " + time);
      JsonNode restored = restore("--at", time.toString());
      long fromNanos = nanos(Instant.parse(restored.path("started").asString())) - MARGIN_NANOS;
      round.verify(
          new FaultTestTableContents(
              "the cluster at " + time,
              round.tables().scanAll(),
              fromNanos,
              nanos(time) + MARGIN_NANOS));
      findings.count("restores with --at");
    }
    round.report("restoring the cluster to its last restore point");
    var _ = restore();
    for (String key : current.differences(round.tables().scanAll())) {
      findings.violation("lost-write", "the last restore point differs from the cluster in " + key);
    }
  }

  /// A scheduled backup is incomplete if one of its tables is dropped while it is read. `backup
  /// check` then exits with 4, and reports no faults.
  private void requireIntact() throws IOException, InterruptedException {
    FaultTestCliRunner.Result result =
        round.cli().run(List.of("backup", "check", location, "--all", "--key-file", key));
    if (result.isSuccess()) {
      return;
    }
    if (result.exit() != ExitCode.UNAVAILABLE.code()
        || !lacksOnlyDroppedTables(result.json().path("missing"))
        || !result.json().path("faults").isEmpty()) {
      throw result.failure();
    }
    findings.count("archives with an incomplete backup");
  }

  private static boolean lacksOnlyDroppedTables(JsonNode missing) {
    return !missing.isEmpty()
        && missing.valueStream().allMatch(each -> each.asString().contains("dropped or renamed"));
  }

  private static Instant randomTime(List<JsonNode> ranges, RandomGenerator random) {
    long offset = random.nextLong(ranges.stream().mapToLong(FaultTestArchive::lengthMillis).sum());
    for (JsonNode range : ranges) {
      if (offset < lengthMillis(range)) {
        return Instant.parse(range.path("from").asString()).plusMillis(offset);
      }
      offset -= lengthMillis(range);
    }
    throw Invariant.unreachable("an offset beyond all ranges");
  }

  private static long lengthMillis(JsonNode range) {
    return 1
        + Duration.between(
                Instant.parse(range.path("from").asString()),
                Instant.parse(range.path("to").asString()))
            .toMillis();
  }

  private JsonNode restore(String... options) throws IOException, InterruptedException {
    round.tables().dropAll();
    List<String> command =
        new ArrayList<>(List.of("restore", location, "--cluster", "--key-file", key));
    command.addAll(List.of(options));
    FaultTestCliRunner.Result result = round.cli().retry(command.toArray(String[]::new)).getLast();
    if (!result.isSuccess() && !result.isEarlierRestore()) {
      throw result.failure();
    }
    return result.json();
  }

  private long nanos(Instant time) {
    return startNanos + Duration.between(startTime, time).toNanos();
  }
}
