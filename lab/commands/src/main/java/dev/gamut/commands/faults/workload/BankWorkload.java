package dev.gamut.commands.faults.workload;

import dev.gamut.base.Text;
import dev.gamut.client.Documents;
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
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/// Transfers between accounts in two tables, through all four interfaces. A transfer is one
/// transaction that debits, credits and stores a receipt. Every balance must equal the opening
/// balance plus the receipts, which fails if a transfer is applied twice or in part.
public final class BankWorkload implements Workload {
  public static final List<String> TABLES = List.of("checking", "savings");

  private static final List<String> ACCOUNTS =
      IntStream.range(0, 8).mapToObj(i -> "account-" + i).toList();
  private static final long OPENING_BALANCE = 1_000;
  private static final int AMOUNT_MAX = 300;
  private static final String RECEIPT = "bank-";
  private static final Duration RETRY_TIMEOUT = Duration.ofSeconds(15);
  private static final Duration REPLAY_TIMEOUT = Duration.ofMinutes(2);
  private static final int REPLAY_ATTEMPTS_MAX = 40;

  private record Account(String table, String key) {
    @Override
    public String toString() {
      return table + "/" + key;
    }
  }

  private record Transfer(Account from, Account to, long amount) {
    List<FaultTestWrite> steps(String id) {
      return List.of(
          new FaultTestWrite.Add(from.table, from.key, -amount),
          new FaultTestWrite.Add(to.table, to.key, amount),
          new FaultTestWrite.Put(to.table, id, from + " " + to + " " + amount));
    }
  }

  private record Sent(
      FaultTestApi api,
      Transfer transfer,
      String id,
      Request request,
      FaultTestResponse response) {}

  private final FaultTestClients clients;
  private final FaultTestFindings findings;
  private final WorkloadWriteOutcomes log;

  public BankWorkload(FaultTestClients clients, FaultTestFindings findings) {
    this.clients = clients;
    this.findings = findings;
    log = new WorkloadWriteOutcomes("bank", findings);
  }

  @Override
  public List<TableSpec> tables() {
    return TABLES.stream().map(name -> TableSpec.consensus(name).withPartitions(2)).toList();
  }

  @Override
  public void load() {
    for (String table : TABLES) {
      Documents<Long> balances = clients.gamut().table(table).as(Long.class).within(REPLAY_TIMEOUT);
      ACCOUNTS.forEach(account -> balances.put(account, OPENING_BALANCE));
    }
  }

  @Override
  public List<User> users() {
    return Stream.of(clients.java(), clients.http(), clients.grpc(), clients.redis())
        .map(api -> new User("bank/" + api.name(), random -> transfer(api, random)))
        .toList();
  }

  private boolean transfer(FaultTestApi api, RandomGenerator random) throws InterruptedException {
    String fromTable = TABLES.get(random.nextInt(TABLES.size()));
    boolean isLimitedToOneTable = api.equals(clients.redis());
    String toTable = isLimitedToOneTable ? fromTable : TABLES.get(random.nextInt(TABLES.size()));
    int from = random.nextInt(ACCOUNTS.size());
    int to = from + random.nextInt(1, ACCOUNTS.size());
    long amount = random.nextInt(1, AMOUNT_MAX);
    Transfer transfer = new Transfer(account(fromTable, from), account(toTable, to), amount);
    return send(api, transfer).response().isAcknowledged();
  }

  private static Account account(String table, int number) {
    return new Account(table, ACCOUNTS.get(number % ACCOUNTS.size()));
  }

  private Sent send(FaultTestApi api, Transfer transfer) throws InterruptedException {
    String id = log.begin(api.name());
    Request request = clients.request(transfer.steps(id));
    FaultTestResponse response = clients.write(api, request, RETRY_TIMEOUT);
    log.end(id, response);
    return new Sent(api, transfer, id, request, response);
  }

  /// Commits transfers in both directions, so that the converted table coordinates some of them and
  /// is a participant in the others. Their operation ids are used again after the conversion.
  @Override
  public Continuation beforeConversion(String table) throws InterruptedException {
    List<Sent> committed = new ArrayList<>();
    if (TABLES.contains(table)) {
      for (FaultTestApi api : List.of(clients.http(), clients.grpc())) {
        commit(api, TABLES, committed);
        commit(api, TABLES.reversed(), committed);
      }
    }
    return () -> {
      for (Sent sent : committed) {
        replay(sent);
        reuseId(sent);
      }
    };
  }

  private void commit(FaultTestApi api, List<String> tables, List<Sent> committed)
      throws InterruptedException {
    for (int i = 0; i < REPLAY_ATTEMPTS_MAX; i++) {
      Account from = account(tables.getFirst(), i);
      Sent sent = send(api, new Transfer(from, account(tables.getLast(), i), 1));
      if (sent.response().isAcknowledged()) {
        committed.add(sent);
        return;
      }
    }
    findings.violation("no-progress", "no transfer committed through " + api.name());
  }

  /// A client that missed the response sends the same request again.
  private void replay(Sent sent) throws InterruptedException {
    FaultTestResponse response = clients.write(sent.api(), sent.request(), REPLAY_TIMEOUT);
    findings.count("retries after a conversion");
    if (!response.isAcknowledged()) {
      findings.violation(
          "retry-not-recognized",
          Text.format(
              "%s by %s was acknowledged, but its retry after a conversion was %s",
              sent.id(), sent.api().name(), response));
    }
  }

  /// A buggy client uses the id for another transfer. Ids are deduplicated by the partition of the
  /// first key, so the sender stays the same.
  private void reuseId(Sent sent) throws InterruptedException {
    String id = log.begin(sent.api().name());
    Transfer other = new Transfer(sent.transfer().from(), sent.transfer().to(), 2);
    Request request = sent.request().reusedFor(other.steps(id));
    FaultTestResponse response = clients.write(sent.api(), request, REPLAY_TIMEOUT);
    log.record(id, response);
    findings.count("operation ids reused");
    if (!response.code().equals("operation_id_reused")) {
      findings.violation(
          "reused-id-not-rejected",
          Text.format(
              "%s by %s reused the operation id of %s after a conversion, and was %s",
              id, sent.api().name(), sent.id(), response));
    }
  }

  @Override
  public void verify(FaultTestTableContents contents) {
    log.verify(audit(contents, findings), contents);
  }

  /// Checks each balance against the receipts, and returns the ids of the receipts.
  static List<String> audit(FaultTestTableContents contents, FaultTestFindings findings) {
    List<String> receipts = new ArrayList<>();
    Map<String, Long> turnover = new HashMap<>();
    for (String table : TABLES) {
      contents
          .table(table)
          .forEach(
              (key, values) -> {
                if (key.startsWith(RECEIPT)) {
                  receipts.add(key);
                  String[] receipt = values.getFirst().split(" ", -1);
                  turnover.merge(receipt[0], -Long.parseLong(receipt[2]), Long::sum);
                  turnover.merge(receipt[1], Long.parseLong(receipt[2]), Long::sum);
                }
              });
    }
    for (String table : TABLES) {
      for (String key : ACCOUNTS) {
        Account account = new Account(table, key);
        long expected = OPENING_BALANCE + turnover.getOrDefault(account.toString(), 0L);
        List<String> found = contents.table(table).getOrDefault(key, List.of());
        if (expected < 0 || !found.equals(List.of(Long.toString(expected)))) {
          findings.violation(
              "unbalanced",
              Text.format(
                  "%s holds %s in %s, but its receipts add up to %d",
                  account, found, contents.source(), expected));
        }
      }
    }
    return receipts;
  }

  @Override
  public void checkHistory(Path directory) throws IOException {
    log.save(directory);
  }
}
