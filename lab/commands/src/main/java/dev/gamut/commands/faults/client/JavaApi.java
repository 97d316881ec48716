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
public final class JavaApi implements Api {
  private final Gamut gamut;

  JavaApi(Gamut gamut) {
    this.gamut = gamut;
  }

  /// Runs a call of the Java client. Any exception other than an unknown outcome guarantees that
  /// nothing was written, and so counts as a rejection.
  public static Response call(Supplier<Response> call) throws InterruptedException {
    try {
      return call.get();
    } catch (GamutException.InterruptedCallException e) {
      throw new InterruptedException(e.getMessage());
    } catch (GamutException.UnknownOutcomeException e) {
      return Response.unknown(e.getMessage());
    } catch (GamutException e) {
      return Response.rejected(e.refusal().label(), e.getMessage());
    }
  }

  @Override
  public String name() {
    return "java";
  }

  @Override
  public Response write(Request request) throws InterruptedException {
    Step.Put put = request.plainPut();
    return call(() -> put == null ? transact(request) : put(put));
  }

  private Response put(Step.Put put) {
    return response(gamut.table(put.table()).put(put.key(), put.text()));
  }

  /// Converts the result of a write without a condition.
  public static Response response(WriteResult result) {
    return switch (result) {
      case WriteResult.Applied _ -> Response.OK;
      case WriteResult.Rejected rejected ->
          Response.rejected("rejected", "a put without a condition returned " + rejected);
      case WriteResult.Unknown unknown -> Response.unknown(unknown.toString());
    };
  }

  private Response transact(Request request) {
    gamut.transaction(tx -> request.steps().forEach(step -> apply(tx, step)));
    return Response.OK;
  }

  /// Credits and appends are read-modify-write cycles, so that they conflict with other clients.
  private void apply(Transaction tx, Step step) {
    switch (step) {
      case Step.Add(String table, String key, long amount) -> {
        TransactionTable<Long> numbers = tx.in(gamut.table(table).as(Long.class));
        if (amount < 0) {
          numbers.change(key, Change.add(amount).atLeast(0));
        } else {
          numbers.put(key, numbers.get(key).orElse(0L) + amount);
        }
      }
      case Step.Append(String table, String key, String element) -> {
        TransactionTable<Elements> lists = tx.in(gamut.table(table).as(Elements.class));
        lists.put(key, lists.get(key).orElse(Elements.EMPTY).with(element));
      }
      case Step.Put(String table, String key, String text) ->
          tx.in(gamut.table(table)).put(key, Value.text(text));
    }
  }

  @Override
  public boolean isIdempotent(Request request) {
    return false;
  }

  @Override
  public Response read(String table, String key) throws InterruptedException {
    ReadOptions latest = ReadOptions.DEFAULT.at(Level.linearizable());
    return call(() -> Response.found(gamut.table(table).get(key, latest).text().orElse(null)));
  }
}
