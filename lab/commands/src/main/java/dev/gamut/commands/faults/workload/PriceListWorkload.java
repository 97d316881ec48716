package dev.gamut.commands.faults.workload;

import dev.gamut.checker.CheckRequest;
import dev.gamut.checker.Checks;
import dev.gamut.checker.history.HistoryFormatException;
import dev.gamut.checker.linearizability.Limits;
import dev.gamut.checker.linearizability.model.Model;
import dev.gamut.checker.linearizability.problem.KeyCheckResult.Verdict;
import dev.gamut.commands.faults.client.FaultTestApi;
import dev.gamut.commands.faults.client.FaultTestClients;
import dev.gamut.commands.faults.client.FaultTestResponse;
import dev.gamut.commands.faults.client.FaultTestWrite;
import dev.gamut.commands.faults.client.Request;
import dev.gamut.model.TableSpec;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;

/// The price list of the shop: plain reads and overwrites of a few keys, through all four
/// interfaces. The history must be linearizable.
public final class PriceListWorkload implements Workload {
  public static final String TABLE = "prices";

  private static final List<String> KEYS = List.of("item-1", "item-5");
  private static final Duration RETRY_TIMEOUT = Duration.ofSeconds(15);
  private static final long CHECK_STEPS_MAX = 50_000_000;

  private final FaultTestClients clients;
  private final FaultTestFindings findings;
  private final HistoryLog history = new HistoryLog();
  private final List<WorkloadWriteOutcomes> logs = new ArrayList<>();

  public PriceListWorkload(FaultTestClients clients, FaultTestFindings findings) {
    this.clients = clients;
    this.findings = findings;
    KEYS.forEach(key -> logs.add(new WorkloadWriteOutcomes("price-of-" + key, findings)));
  }

  @Override
  public List<TableSpec> tables() {
    return List.of(TableSpec.consensus(TABLE).withPartitions(1));
  }

  @Override
  public List<User> users() {
    return Stream.of(clients.java(), clients.http(), clients.grpc(), clients.redis())
        .map(api -> new User("prices/" + api.name(), random -> readOrWrite(api, random)))
        .toList();
  }

  private boolean readOrWrite(FaultTestApi api, RandomGenerator random)
      throws InterruptedException {
    int index = random.nextInt(KEYS.size());
    if (random.nextBoolean()) {
      return write(api, KEYS.get(index), logs.get(index));
    }
    HistoryLog.Call call = history.invoke(api.name(), "read", KEYS.get(index), null);
    FaultTestResponse response = api.read(TABLE, KEYS.get(index));
    history.complete(call, response, response.isAcknowledged() ? response.text() : null);
    if (!response.isExpected()) {
      findings.violation("unexpected-error", "a read by prices/" + api.name() + " was " + response);
    }
    return false;
  }

  private boolean write(FaultTestApi api, String key, WorkloadWriteOutcomes log)
      throws InterruptedException {
    String id = log.begin(api.name());
    Request request = clients.request(List.of(new FaultTestWrite.Put(TABLE, key, id)));
    HistoryLog.Call call = history.invoke(api.name(), "write", key, id);
    FaultTestResponse response = clients.write(api, request, RETRY_TIMEOUT);
    history.complete(call, response, id);
    log.end(id, response);
    return response.isAcknowledged();
  }

  @Override
  public void verify(FaultTestTableContents contents) {
    for (int i = 0; i < KEYS.size(); i++) {
      List<String> values = contents.table(TABLE).getOrDefault(KEYS.get(i), List.of());
      logs.get(i).verifyLatest(values, contents);
    }
  }

  @Override
  public void checkHistory(Path directory) throws IOException, HistoryFormatException {
    Path file = history.save(directory.resolve("prices.jsonl"));
    CheckRequest request =
        CheckRequest.of(Model.REGISTER).withLimits(Limits.ofSteps(CHECK_STEPS_MAX));
    Verdict verdict = Checks.check(file, request).verdict();
    if (verdict != Verdict.LINEARIZABLE) {
      findings.violation(
          "not-linearizable",
          "prices are "
              + verdict.words()
              + "; see `gamut lab check --model register "
              + file
              + "`");
    }
  }
}
