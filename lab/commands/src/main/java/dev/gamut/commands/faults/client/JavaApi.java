package dev.gamut.commands.faults.client;

import dev.gamut.client.Gamut;
import dev.gamut.client.GamutException;
import dev.gamut.client.ReadOptions;
import dev.gamut.client.Transaction;
import dev.gamut.client.TransactionTable;
import dev.gamut.client.WriteResult;
import dev.gamut.model.Change;
import dev.gamut.model.Level;
import dev.gamut.model.Value;
import java.util.function.Supplier;

/// The typed Java client, which assigns operation ids and retries internally.
public final class JavaApi implements FaultTestApi {
  private final Gamut gamut;

  JavaApi(Gamut gamut) {
    this.gamut = gamut;
  }

  /// Runs a call of the Java client. Any exception other than an unknown outcome guarantees that
  /// nothing was written, and so counts as a rejection.
  public static FaultTestResponse call(Supplier<FaultTestResponse> call)
      throws InterruptedException {
    try {
      return call.get();
    } catch (GamutException.InterruptedCallException e) {
      throw new InterruptedException(e.getMessage());
    } catch (GamutException.UnknownOutcomeException e) {
      return FaultTestResponse.unknown(e.getMessage());
    } catch (GamutException e) {
      return FaultTestResponse.rejected(e.refusal().label(), e.getMessage());
    }
  }

  @Override
  public String name() {
    return "java";
  }

  @Override
  public FaultTestResponse write(Request request) throws InterruptedException {
    FaultTestWrite.Put put = request.plainPut();
    return call(() -> put == null ? transact(request) : put(put));
  }

  private FaultTestResponse put(FaultTestWrite.Put put) {
    return response(gamut.table(put.table()).put(put.key(), put.text()));
  }

  /// Converts the result of a write without a condition.
  public static FaultTestResponse response(WriteResult result) {
    return switch (result) {
      case WriteResult.Applied _ -> FaultTestResponse.OK;
      case WriteResult.Rejected rejected ->
          FaultTestResponse.rejected("rejected", "a put without a condition returned " + rejected);
      case WriteResult.Unknown unknown -> FaultTestResponse.unknown(unknown.toString());
    };
  }

  private FaultTestResponse transact(Request request) {
    gamut.transaction(tx -> request.steps().forEach(step -> apply(tx, step)));
    return FaultTestResponse.OK;
  }

  /// Credits and appends are read-modify-write cycles, so that they conflict with other clients.
  private void apply(Transaction tx, FaultTestWrite step) {
    switch (step) {
      case FaultTestWrite.Add(String table, String key, long amount) -> {
        TransactionTable<Long> numbers = tx.in(gamut.table(table).as(Long.class));
        if (amount < 0) {
          numbers.change(key, Change.add(amount).atLeast(0));
        } else {
          numbers.put(key, numbers.get(key).orElse(0L) + amount);
        }
      }
      case FaultTestWrite.Append(String table, String key, String element) -> {
        TransactionTable<WriteIdDocument> lists =
            tx.in(gamut.table(table).as(WriteIdDocument.class));
        lists.put(key, lists.get(key).orElse(WriteIdDocument.EMPTY).with(element));
      }
      case FaultTestWrite.Put(String table, String key, String text) ->
          tx.in(gamut.table(table)).put(key, Value.text(text));
    }
  }

  @Override
  public boolean isIdempotent(Request request) {
    return false;
  }

  @Override
  public FaultTestResponse read(String table, String key) throws InterruptedException {
    ReadOptions latest = ReadOptions.DEFAULT.at(Level.linearizable());
    return call(
        () -> FaultTestResponse.found(gamut.table(table).get(key, latest).text().orElse(null)));
  }
}
