package dev.gamut.simulation.workload;

import dev.gamut.base.Invariant;
import dev.gamut.base.RandomSource;
import dev.gamut.client.core.Call;
import dev.gamut.client.core.ReadTerms;
import dev.gamut.client.core.Reply;
import dev.gamut.client.core.SessionMarks;
import dev.gamut.client.core.WriteTerms;
import dev.gamut.client.core.call.ClientCore;
import dev.gamut.model.Condition;
import dev.gamut.model.Context;
import dev.gamut.model.Item;
import dev.gamut.model.Key;
import dev.gamut.model.Level;
import dev.gamut.model.Outcome;
import dev.gamut.model.Receipt;
import dev.gamut.model.SessionToken;
import dev.gamut.model.Value;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// A session on a table that changes its strategy. It writes through one client and reads through
/// others, which hear of the change later, and must see its own last write all the same.
final class TravellingSession extends LogicalProcess {
  private final List<ClientCore> readers;
  private final Supplier<Key> keys;
  private SessionMarks session = new SessionMarks(SessionToken.EMPTY);
  private Key key;

  /// What the next write replaces.
  private Context seen = Context.NOTHING;

  /// Whether a log had the last value: then a write needs no context, as only such a one is
  /// acknowledged before it is applied.
  private boolean isOrdered = true;

  private int written;

  /// @param keys that nobody else writes
  TravellingSession(Seat seat, List<ClientCore> readers, Supplier<Key> keys, RandomSource entropy) {
    super(seat, entropy);
    this.readers = readers;
    this.keys = keys;
    this.key = keys.get();
  }

  void begin() {
    script(() -> takeTurns(60 * MILLI, this::next));
  }

  void writeOnce() {
    script(this::next);
  }

  private void next() {
    Value value = Value.text("s" + ++written);
    SentCounter attempts = new SentCounter(session);
    WriteTerms terms = WriteTerms.within(Load.TIMEOUT_NANOS).in(attempts);
    Condition condition = isOrdered ? new Condition.Always() : new Condition.Seen(seen);
    Reply reply = await(new Call.Put(TravellingTables.VALUES, key, value, condition, terms));
    if (reply instanceof Reply.Failed && attempts.count == 0) {
      return;
    }
    Item item = reply instanceof Reply.Written(Outcome.Applied _, _) ? readBack(value) : null;
    // The table may be last-writer-wins, where a retried put can win again.
    if (item == null || attempts.count > 1) {
      key = keys.get();
      seen = Context.NOTHING;
    } else {
      seen = Context.of(item);
    }
  }

  /// Null if nobody answers.
  private @Nullable Item readBack(Value value) {
    sleepUpTo(60 * MILLI);
    session = new SessionMarks(SessionToken.parse(session.token().text()));
    ClientCore reader = readers.get(entropy.below(readers.size()));
    ReadTerms terms = new ReadTerms(Level.session(), true, Load.TIMEOUT_NANOS).in(session);
    if (!(await(reader, new Call.Get(TravellingTables.VALUES, key, terms))
        instanceof Reply.Read(Item item, Receipt receipt))) {
      return null;
    }
    Invariant.check(
        item != null && item.live().stream().anyMatch(each -> each.value().equals(value)),
        "a session has written %s to %s of a table that changes its strategy, and is shown %s: %s",
        value,
        key,
        String.valueOf(item),
        String.valueOf(receipt));
    isOrdered = receipt != null && receipt.position() != 0;
    return item;
  }
}
