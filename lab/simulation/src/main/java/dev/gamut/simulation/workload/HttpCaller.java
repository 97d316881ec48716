package dev.gamut.simulation.workload;

import dev.gamut.base.Invariant;
import dev.gamut.base.RandomSource;
import dev.gamut.client.core.Call;
import dev.gamut.client.core.ClientConfig;
import dev.gamut.client.core.Failure;
import dev.gamut.client.core.Reply;
import dev.gamut.client.core.call.ClientCore;
import dev.gamut.model.OperationId;
import dev.gamut.model.Outcome;
import dev.gamut.simulation.pairs.Feature;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Somebody who calls nodes over HTTP or gRPC, without the sockets. Such a call goes through the
/// client that the node has for its callers, and that client goes on with it for as long as the
/// call may take. The caller may give up earlier, because the node or the connection is gone, and
/// turn to another node while the first is still at it.
///
/// Some of them number their writes ([NumberedWrites]), repeat them through other nodes, also when
/// they know what became of them, use a number twice, and pause for longer than their client id
/// lives. What is answered *done* must have taken effect, once.
final class HttpCaller extends LogicalProcess {
  private static final int NODES_MAX = 3;
  private static final int ATTEMPTS_MAX = 6;
  private static final long LIFETIME_MILLIS = 10_000;
  private static final Reply IN_DOUBT =
      new Reply.Written(new Outcome.Unknown(Outcome.Cause.TIMED_OUT), null);

  /// The clients that nodes have for their callers.
  private final List<ClientCore> nodes;

  private final ItemSteps steps;
  private final ItemHistory history;

  /// Null for who does not number its writes.
  private final @Nullable NumberedWrites numbered;

  /// Whether it pauses for so long that its client id may expire.
  private boolean isAway;

  HttpCaller(Seat seat, List<String> addresses, RandomSource entropy) {
    super(seat, entropy);
    this.nodes = clients(seat, addresses);
    this.steps = new ItemSteps(load, entropy);
    this.history = new ItemHistory(load);
    this.numbered = entropy.chance(0.8) ? new NumberedWrites(entropy) : null;
  }

  /// Each knows its own node first.
  static List<ClientCore> clients(Seat seat, List<String> addresses) {
    List<ClientCore> clients = new ArrayList<>();
    for (int i = 0; i < Math.min(NODES_MAX, addresses.size()); i++) {
      List<String> ownFirst = new ArrayList<>(addresses);
      Collections.rotate(ownFirst, -i);
      clients.add(
          client(
              seat.process(),
              ClientConfig.of(ownFirst).withAttemptTimeoutNanos(SECOND / 2),
              seat.load().dialer(seat.process(), Feature.GATEWAY)));
    }
    return clients;
  }

  void begin() {
    script(this::use);
  }

  private void use() {
    pause();
    while (load.isRunning()) {
      if (load.created()) {
        next();
      }
      pause();
    }
  }

  private void pause() {
    sleep(
        isAway
            ? entropy.between(5 * SECOND, 15 * SECOND)
            : entropy.between(1, 2 * load.meanPauseNanos()));
    isAway = false;
  }

  private void next() {
    if (numbered == null) {
      ask(open(), null);
    } else if (numbered.hasClient()) {
      next(numbered);
    } else if (call(new Call.GrantClient(LIFETIME_MILLIS, Load.TIMEOUT_NANOS))
        instanceof Reply.Granted granted) {
      numbered.begin(granted);
    }
  }

  private void next(NumberedWrites writes) {
    int dice = entropy.below(100);
    NumberedWrites.Write earlier = writes.draw();
    if (dice < 3) {
      isAway = true;
    } else if (dice < 15 && earlier != null && !load.mayRevoke()) {
      repeat(earlier);
    } else if (dice < 25 && earlier != null) {
      writes.remove(earlier);
      reuse(earlier);
    } else {
      ItemHistory.Open open = open();
      boolean isRead = open.step().call() instanceof Call.Get;
      ask(open, isRead ? null : writes.add(open.step().call()));
    }
  }

  private ItemHistory.Open open() {
    String key = load.drawKey();
    return history.open(steps.draw(key, history.known(key)));
  }

  /// Through any node.
  private Reply call(Call call) {
    load.called();
    return await(nodes.get(entropy.below(nodes.size())), call);
  }

  /// An attempt, which its caller may give up before it is answered.
  private Reply attempt(Call call) {
    load.called();
    ClientCore node = nodes.get(entropy.below(nodes.size()));
    return await(
        answer -> {
          node.submit(call, answer);
          if (entropy.chance(0.3)) {
            later(entropy.between(1, SECOND), () -> answer.accept(IN_DOUBT));
          }
        });
  }

  /// Asks until it is known what became of an operation, or the caller gives up. Only a write that
  /// has a number may be sent again.
  private void ask(ItemHistory.Open open, NumberedWrites.@Nullable Write write) {
    Reply reply;
    int attempts = 0;
    boolean inDoubt = false;
    do {
      reply = attempt(write == null ? open.step().call() : write.call());
      inDoubt |= reply instanceof Reply.Written(Outcome.Unknown _, _);
    } while (isOpen(reply) && write != null && ++attempts < ATTEMPTS_MAX && load.isRunning());
    if (write != null && reply instanceof Reply.Written(Outcome outcome, _)) {
      write.cameTo(outcome);
    }
    if (write != null && numbered != null && !inDoubt && reply instanceof Reply.Failed) {
      // The history records it as not applied, which a repetition could make untrue.
      numbered.remove(write);
    }
    if (inDoubt && reply instanceof Reply.Failed) {
      history.finish(open, IN_DOUBT);
    } else if (inDoubt && load.mayRevoke()) {
      history.finishInDoubt(open, reply);
    } else {
      history.finish(open, reply);
    }
  }

  /// Whether a caller that asks again may learn what became of its operation.
  private boolean isOpen(Reply reply) {
    return switch (reply) {
      case Reply.Written(Outcome.Unknown(Outcome.Cause cause), _) ->
          switch (cause) {
            case EXPIRED, FORGOTTEN, TOO_MANY_UNFINISHED -> {
              if (numbered != null && entropy.chance(0.7)) {
                numbered.end();
              }
              yield false;
            }
            case TIMED_OUT, DISCONNECTED, LEADER_CHANGED, QUORUM_NOT_REACHED -> true;
          };
      case Reply.Failed(Failure failure) -> {
        Invariant.check(
            failure.reason() != Failure.Reason.OPERATION_ID_REUSED,
            "a repetition was taken for another write: %s",
            failure);
        yield true;
      }
      default -> false;
    };
  }

  /// Asks again for a write that has ended: the answer must be that of the first time.
  private void repeat(NumberedWrites.Write write) {
    if (call(write.call()) instanceof Reply.Written(Outcome outcome, _)) {
      write.cameTo(outcome);
    }
  }

  /// Gives the number of a write to another one: that is refused, or takes effect, as where another
  /// partition has it or the first one never came.
  private void reuse(NumberedWrites.Write earlier) {
    String key = load.drawKey();
    ItemHistory.Open open = history.open(steps.drawPut(key, history.known(key)));
    OperationId number = earlier.number();
    Reply reply = call(new Call.Named(open.step().call(), number));
    Invariant.check(
        !(reply instanceof Reply.Written(Outcome.Applied applied, _))
            || !applied.equals(earlier.outcome()),
        "two writes with the number %s are both said to have made %s: %s and %s",
        number,
        reply,
        earlier,
        open.step().call());
    history.finish(open, reply);
  }
}
