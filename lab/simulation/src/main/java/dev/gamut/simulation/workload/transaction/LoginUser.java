package dev.gamut.simulation.workload.transaction;

import dev.gamut.base.Invariant;
import dev.gamut.base.RandomSource;
import dev.gamut.client.core.Call;
import dev.gamut.client.core.ReadTerms;
import dev.gamut.client.core.Reply;
import dev.gamut.client.core.SessionMarks;
import dev.gamut.client.core.WriteTerms;
import dev.gamut.model.Condition;
import dev.gamut.model.Key;
import dev.gamut.model.Level;
import dev.gamut.model.Outcome;
import dev.gamut.model.SessionToken;
import dev.gamut.model.TableSpec;
import dev.gamut.model.Value;
import dev.gamut.simulation.workload.BasicWorkload;
import dev.gamut.simulation.workload.LogicalProcess;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Checks transactions that depend on an expiring item. It writes a short-lived login, and places
/// an order in a transaction that requires the login. A reader that finds the login expired, and
/// then no order, must never find the order later. The session that placed an order must find it on
/// any replica.
public final class LoginUser extends LogicalProcess {
  private static final long TTL_MILLIS_MAX = 400;
  private static final long PAUSE_NANOS_MAX = 500 * MILLI;

  private final String logins;
  private final String orders;
  private final String name;
  private int number;

  /// @param name of this process alone
  public LoginUser(Seat seat, String logins, String orders, String name, RandomSource entropy) {
    super(seat, entropy);
    this.logins = logins;
    this.orders = orders;
    this.name = name;
  }

  public void begin(TableSpec like) {
    script(
        () -> {
          create(BasicWorkload.another(logins, like));
          create(BasicWorkload.another(orders, like));
          takeTurns(PAUSE_NANOS_MAX, this::visit);
        });
  }

  private void visit() {
    if (load.isRunning() && load.created()) {
      new Visit().logIn();
    }
  }

  /// One login with its order.
  private final class Visit {
    /// Begin with a `k` and a digit, by which range tables are split.
    private final Key login = Key.of("k" + entropy.below(9) + "-login-" + name + "-" + ++number);

    private final Key order = Key.of("k" + entropy.below(9) + "-order-" + name + "-" + number);
    private final SessionMarks session = new SessionMarks(SessionToken.EMPTY);
    private boolean wasTooLate;

    void logIn() {
      Value value = Value.text("here").withTtl(entropy.between(1, TTL_MILLIS_MAX));
      if (outcome(
              await(
                  new Call.Put(
                      logins, login, value, new Condition.Always(), BasicWorkload.TIMEOUT_NANOS)))
          instanceof Outcome.Applied) {
        script(this::look);
        sleepUpTo(TTL_MILLIS_MAX * MILLI);
        order();
      }
    }

    private void order() {
      Call.Put put =
          new Call.Put(
              orders, order, Value.text("1"), new Condition.Always(), BasicWorkload.TIMEOUT_NANOS);
      // Replaces something, whatever that is.
      Value text = Value.text("x".repeat(entropy.below(200)));
      Call.Put last =
          new Call.Put(
              logins, Key.of("k5-last"), text, new Condition.Always(), BasicWorkload.TIMEOUT_NANOS);
      Call.Transact both =
          new Call.Transact(
              List.of(
                  Call.Part.of(put),
                  Call.Part.of(last),
                  new Call.Part(logins, login, new Condition.Present(), null)),
              WriteTerms.within(BasicWorkload.TIMEOUT_NANOS).in(session));
      if (outcome(await(both)) instanceof Outcome.Applied) {
        Invariant.check(!wasTooLate, "%s was ordered after its login had expired", order);
        findOwn();
      }
    }

    /// Until the login is gone; then nobody may order with it any more.
    private void look() {
      Reply reply = read(logins, login);
      while (load.isRunning() && reply instanceof Reply.Read(var item, _) && item != null) {
        sleepUpTo(50 * MILLI);
        reply = read(logins, login);
      }
      if (isGone(reply) && isGone(read(orders, order))) {
        wasTooLate = true;
      }
    }

    private void findOwn() {
      ReadTerms terms =
          ReadTerms.within(BasicWorkload.TIMEOUT_NANOS)
              .with(Level.session(), BasicWorkload.TIMEOUT_NANOS)
              .in(session);
      Invariant.check(
          !isGone(await(new Call.Get(orders, order, terms))),
          "a session finds what it has ordered: %s",
          order);
    }
  }

  private Reply read(String table, Key key) {
    ReadTerms terms =
        ReadTerms.within(BasicWorkload.TIMEOUT_NANOS)
            .with(Level.LINEARIZABLE, BasicWorkload.TIMEOUT_NANOS);
    return await(new Call.Get(table, key, terms));
  }

  private static boolean isGone(Reply reply) {
    return reply instanceof Reply.Read(var item, _) && item == null;
  }

  private static @Nullable Outcome outcome(Reply reply) {
    return reply instanceof Reply.Written(Outcome outcome, _) ? outcome : null;
  }
}
