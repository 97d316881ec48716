package dev.gamut.redis.executor;

import dev.gamut.base.Buggify.Limit;
import dev.gamut.client.core.Call;
import dev.gamut.client.core.Failure;
import dev.gamut.client.core.ReadTerms;
import dev.gamut.client.core.Reply;
import dev.gamut.model.Item;
import dev.gamut.model.Key;
import dev.gamut.model.Level;
import dev.gamut.model.Receipt;
import dev.gamut.redis.RedisHost;
import dev.gamut.redis.command.ForeignWatch;
import dev.gamut.redis.data.RedisInternalKeys;
import dev.gamut.wire.RequestIntent;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// Shows that watched keys which exceed one log entry were all missing at one moment. They have no
/// versions, so two consecutive reads of each must find the same log position.
final class WatchedKeyAbsenceCheck {
  private static final long TIMEOUT_NANOS = 5_000_000_000L;
  private static final Limit READ_COUNT = new Limit("redis.missing-read-count", 32, 1, 4);
  private static final int PASSES_MAX = 3;

  private final RedisHost host;
  private final Map<String, List<Key>> keysByTable = new TreeMap<>();

  WatchedKeyAbsenceCheck(RedisHost host, List<ForeignWatch> watches) {
    this.host = host;
    // A staged commit of a watched database can take effect before its keys are written.
    watches.forEach(
        each ->
            keysByTable
                .computeIfAbsent(
                    each.table(), _ -> new ArrayList<>(List.of(RedisInternalKeys.PENDING)))
                .add(Key.of(each.key())));
  }

  boolean confirm() {
    List<Long> previous = positions();
    for (int pass = 1; pass < PASSES_MAX && !previous.isEmpty(); pass++) {
      List<Long> current = positions();
      if (current.equals(previous)) {
        return true;
      }
      previous = current;
    }
    return false;
  }

  /// Returns the position of each read, or nothing if a key exists or is unavailable.
  private List<Long> positions() {
    List<Long> positions = new ArrayList<>();
    for (Map.Entry<String, List<Key>> table : keysByTable.entrySet()) {
      List<Key> keys = table.getValue();
      for (int from = 0; from < keys.size(); from += READ_COUNT.getInt()) {
        List<Key> slice = keys.subList(from, Math.min(keys.size(), from + READ_COUNT.getInt()));
        for (Reply reply : read(table.getKey(), slice)) {
          if (reply instanceof Reply.Read(Item item, Receipt at) && item == null && at != null) {
            positions.add(at.position());
          } else if (reply instanceof Reply.Failed(Failure failure)
              && failure.reason() == Failure.Reason.NO_SUCH_TABLE) {
            positions.add(-1L);
          } else {
            return List.of();
          }
        }
      }
    }
    return positions;
  }

  private List<Reply> read(String table, List<Key> keys) {
    ReadTerms terms =
        new ReadTerms(Level.linearizable(), true, host.withRoundTrips(TIMEOUT_NANOS, 4));
    Call call = new Call.GetMany(table, keys, terms.withIntent(RequestIntent.INTERNAL));
    Reply reply = host.steps().await(done -> host.call(RedisHost.NODE, call, done));
    return reply instanceof Reply.Many(List<Reply> all) ? all : List.of(reply);
  }
}
