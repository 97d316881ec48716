package dev.gamut.client.core;

import dev.gamut.model.Condition;
import dev.gamut.model.Item;
import dev.gamut.model.Key;
import dev.gamut.model.Limits;
import dev.gamut.wire.ConsistentReads;
import dev.gamut.wire.RequestIntent;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/// Builds the call for a strictly serializable read of several keys, and arranges its reply. The
/// call is a [Call.Transact] that only locks; see [ConsistentReads]. It changes nothing, so its
/// outcome is never unknown. Not thread-safe.
public final class ConsistentRead {
  public static final Reply.Failed TOO_LARGE =
      Reply.Failed.of(
          Failure.Reason.LIMIT,
          "not read: " + ConsistentReads.TOO_LARGE.why() + "; read fewer items");

  /// The index of each distinct item among the parts of the call.
  private final Map<Call.Part, Integer> parts = new LinkedHashMap<>();

  private final List<Integer> requested = new ArrayList<>();

  /// Returns whether a call is a consistent read.
  public static boolean includes(Call call) {
    return call instanceof Call.Transact transact
        && transact.terms().intent() == RequestIntent.CONSISTENT_READ;
  }

  /// Adds an item to the read. An item may be added several times.
  public void add(String table, Key key) {
    Call.Part part = new Call.Part(table, key, new Condition.Always(), null);
    requested.add(parts.computeIfAbsent(part, unused -> parts.size()));
  }

  public boolean isEmpty() {
    return parts.isEmpty();
  }

  /// Returns the call, after at least one item was added.
  public Call.Transact call(WriteTerms terms) {
    return new Call.Transact(
        List.copyOf(parts.keySet()), terms.withIntent(RequestIntent.CONSISTENT_READ));
  }

  /// Converts the reply to [#call] to a [Reply.Many] with a [Reply.Read] for each added item.
  /// Returns a failure unchanged.
  public Reply results(Reply reply) {
    if (!(reply instanceof Reply.Many(List<Reply> distinct))) {
      return reply;
    }
    List<Reply> all = requested.stream().map(distinct::get).toList();
    return all.stream().mapToLong(ConsistentRead::valueBytes).sum() > Limits.TRANSACTION_SIZE_MAX
        ? TOO_LARGE
        : new Reply.Many(all);
  }

  private static long valueBytes(Reply reply) {
    return reply instanceof Reply.Read(Item item, var unused) && item != null
        ? item.single().value().bytes().length()
        : 0;
  }
}
