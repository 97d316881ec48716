package dev.gamut.wire;

import dev.gamut.base.ByteReader;
import dev.gamut.base.ByteWriter;
import dev.gamut.base.MalformedException;
import dev.gamut.model.Condition;
import dev.gamut.model.Item;
import dev.gamut.model.Limits;
import dev.gamut.model.Outcome;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// The wire form of a consistent read of several keys, which requires cluster version 0.6.
///
/// The request is a [TransactionRequest.Commit] with the intent [RequestIntent#CONSISTENT_READ],
/// whose steps have no conditions and no writes. The response is a [Result.Page] of the items that
/// exist, with the number of each item's step (varint) in place of its key. A failed attempt
/// responds with an [Outcome.Aborted], which is not stored.
///
/// If every step has a condition instead, the request validates the reads of a read-only
/// transaction, and has the response of any commit. The intent then permits the coordinator not to
/// store the outcome, so a client omits it if the application chose the operation ID.
public final class ConsistentReads {
  public static final Outcome.Aborted TOO_LARGE =
      new Outcome.Aborted(
          -1, "the values have more than " + Limits.TRANSACTION_SIZE_MAX + " bytes in total");

  private ConsistentReads() {}

  /// Returns whether a request is a consistent read.
  public static boolean includes(Request request) {
    TableUse use = TableUse.decode(request.envelope().use());
    return request.operation() instanceof Operation.OfTransaction(TransactionRequest.Commit commit)
        && use != null
        && use.intent() == RequestIntent.CONSISTENT_READ
        && commit.steps().stream()
            .allMatch(step -> step.write() == null && step.read() instanceof Condition.Always);
  }

  /// Returns whether a transaction writes nothing, and has a condition for each of its steps.
  public static boolean onlyValidates(TransactionRequest request) {
    if (!(request instanceof TransactionRequest.Commit(List<TransactionRequest.Step> steps))) {
      return false;
    }
    for (TransactionRequest.Step step : steps) {
      if (step.write() != null || step.read() instanceof Condition.Always) {
        return false;
      }
    }
    return !steps.isEmpty();
  }

  /// Returns whether a request validates a read-only transaction, and needs no stored outcome.
  public static boolean isValidation(Request request) {
    if (!(request.operation() instanceof Operation.OfTransaction(TransactionRequest commit))
        || !onlyValidates(commit)) {
      return false;
    }
    TableUse use = TableUse.decode(request.envelope().use());
    return use != null && use.intent() == RequestIntent.CONSISTENT_READ;
  }

  /// Encodes the existing items, given by the numbers of their steps.
  public static List<Result.EncodedItem> encode(Map<Integer, Item> items) {
    return items.entrySet().stream()
        .map(
            each ->
                new Result.EncodedItem(
                    new ByteWriter(2).varint(each.getKey()).take(), each.getValue()))
        .toList();
  }

  /// Returns the existing items, by the numbers of their steps.
  public static Map<Integer, Item> decode(Result.Page page) throws MalformedException {
    Map<Integer, Item> items = new TreeMap<>();
    for (Result.EncodedItem each : page.items()) {
      items.put(new ByteReader(each.encodedKey()).natural(), each.item());
    }
    return items;
  }
}
