package dev.gamut.simulation.workload.typed;

import dev.gamut.base.Invariant;
import dev.gamut.client.Documents;
import dev.gamut.client.TransactionTable;
import dev.gamut.model.Key;
import dev.gamut.simulation.workload.BasicWorkload;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Adds a token to two documents with [Gamut#inTransaction], which retries after conflicts. Every
/// transaction that commits must have read two equal documents. See [TokenLists] for other checks.
final class TypedTransactions extends TypedUser {
  static final String TABLE = "ledgers";

  private final TokenLists model;
  private final Documents<List<String>> documents;

  private record Pair(List<String> first, List<String> second) {}

  TypedTransactions(Setup setup, TokenLists model) {
    super(setup);
    this.model = model;
    documents = gamut.table(TABLE).as(TokenLists.CODEC);
  }

  @Override
  void takeTurn() {
    TokenLists.Update update = model.start();
    boolean writes = entropy.chance(0.75);
    long millis =
        entropy.chance(0.15) ? entropy.between(2, 300) : BasicWorkload.TIMEOUT_NANOS / MILLI;
    Status status =
        perform(
            () -> {
              List<String> read = run(update.key(), writes ? update.token() : null, millis);
              TokenLists.requireCurrent(update, read);
            });
    model.finish(update, writes ? status : Status.REJECTED);
  }

  /// Returns the tokens that the transaction read.
  ///
  /// @param token null for a read-only transaction
  private List<String> run(Key key, @Nullable String token, long millis) {
    Key twin = Key.of("k7-twin-" + key.partitionKey().toUtf8());
    Pair read =
        gamut.inTransaction(
            Duration.ofMillis(millis),
            transaction -> {
              TransactionTable<List<String>> table = transaction.in(documents);
              List<String> first = table.get(key).orElse(List.of());
              think();
              List<String> second = table.get(twin).orElse(List.of());
              if (token != null) {
                table.put(key, TokenLists.with(first, token));
                table.put(twin, TokenLists.with(second, token));
              }
              return new Pair(first, second);
            });
    Invariant.check(
        read.first().equals(read.second()),
        "a typed transaction is serializable: it read %s of %s",
        read,
        key);
    model.observe(key, read.first());
    return read.first();
  }

  @Override
  @Nullable String finalFault() {
    for (Key key : model.keys()) {
      List<String> expected = model.acknowledged(key);
      String loss =
          TokenLists.loss(key, expected, run(key, null, BasicWorkload.TIMEOUT_NANOS / MILLI));
      if (loss != null) {
        return loss;
      }
    }
    return null;
  }
}
