package dev.gamut.commands.faults.workload;

import dev.gamut.commands.faults.client.FaultTestClients;
import dev.gamut.commands.faults.client.FaultTestResponse;
import dev.gamut.model.TableSpec;
import dev.gamut.model.User;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;

/// A job queue in Redis lists. A producer pushes jobs, and a worker moves them to a second list
/// with a blocking command. Every acknowledged job must be in exactly one of the lists.
public final class JobQueueWorkload implements Workload {
  public static final String TABLE = "jobs";

  private static final Pattern JOB = Pattern.compile("job-\\d+");

  private final FaultTestClients clients;
  private final FaultTestFindings findings;
  private final WorkloadWriteOutcomes log;

  public JobQueueWorkload(FaultTestClients clients, FaultTestFindings findings) {
    this.clients = clients;
    this.findings = findings;
    log = new WorkloadWriteOutcomes("job", findings);
  }

  @Override
  public List<TableSpec> tables() {
    return List.of(TableSpec.consensus(TABLE).withPartitions(1));
  }

  @Override
  public List<User> users() {
    return List.of(new User("jobs/producer", _ -> push()), new User("jobs/worker", _ -> take()));
  }

  private boolean push() {
    String id = log.begin("redis");
    FaultTestResponse response = clients.redisCommand(TABLE, "RPUSH", "pending", id);
    log.end(id, response);
    return response.isAcknowledged();
  }

  private boolean take() {
    FaultTestResponse response =
        clients.redisCommand(TABLE, "BLMOVE", "pending", "done", "LEFT", "RIGHT", "1");
    if (!response.isExpected()) {
      findings.violation("unexpected-error", "BLMOVE was " + response);
    }
    return response.isAcknowledged() && response.text() != null;
  }

  /// A short list is one document, and a long one has an item for each element. Both contain the
  /// ids as text, so a table can be checked under a name that is not a Redis database.
  @Override
  public void verify(FaultTestTableContents contents) {
    log.verify(
        contents.table(TABLE).values().stream()
            .flatMap(List::stream)
            .flatMap(value -> JOB.matcher(value).results().map(MatchResult::group))
            .toList(),
        contents);
  }

  @Override
  public void checkHistory(Path directory) throws IOException {
    log.save(directory);
  }
}
