package dev.gamut.node.forwarding;

import static dev.gamut.node.RelayWorld.get;
import static dev.gamut.node.RelayWorld.leads;
import static dev.gamut.node.RelayWorld.put;
import static dev.gamut.node.RelayWorld.refusal;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.base.PartitionId;
import dev.gamut.base.Version;
import dev.gamut.model.OperationId;
import dev.gamut.model.Outcome;
import dev.gamut.node.RelayWorld;
import dev.gamut.node.RelayWorld.Asked;
import dev.gamut.node.RelayWorld.Far;
import dev.gamut.node.Requests;
import dev.gamut.node.request.RequestCounters;
import dev.gamut.wire.CatalogChange;
import dev.gamut.wire.Request;
import dev.gamut.wire.Result;
import org.junit.jupiter.api.Test;

/// What a node says of requests that it passed on, and whose answers do not come.
final class LostAnswerTest {
  private static final long MILLI = 1_000_000;
  private static final long SECOND = 1_000 * MILLI;
  private static final Result APPLIED = new Result.Written(new Outcome.Applied(Version.NONE));

  private final RelayWorld world = new RelayWorld(RelayWorld.ROOMY);

  /// The answer may be lost after the write took effect, so "refused" would be a lie.
  @Test
  void aWriteWhoseAnswerIsLostIsUnknown() {
    Asked write = world.ask(put());
    Asked read = world.ask(get());
    world.loop.settle();
    world.node(1).end();
    world.loop.settle();
    assertEquals(
        new Result.Written(new Outcome.Unknown(Outcome.Cause.DISCONNECTED)),
        write.answer(),
        "a forwarded write may have been applied");
    assertEquals(Result.Reason.NOT_REACHED, refusal(read));
    assertEquals(1, world.counts.count(RequestCounters.ForwardResult.UNKNOWN));
    assertEquals(1, world.counts.count(RequestCounters.ForwardResult.REFUSED));
  }

  @Test
  void aChangeOfTheCatalogWhoseAnswerIsLostIsUnknown() {
    Request drop =
        Requests.to(PartitionId.CATALOG)
            .named(new OperationId(7, 10, 10, Requests.NEVER))
            .asks(new CatalogChange.DropTable("carts"));
    Asked asked = world.ask(drop, leads(1));
    world.loop.settle();
    world.node(1).end();
    world.loop.settle();
    assertEquals(
        new Result.Written(new Outcome.Unknown(Outcome.Cause.DISCONNECTED)), asked.answer());
  }

  @Test
  void anAnswerThatDoesNotComeInTimeIsNotWaitedFor() {
    Asked asked = world.ask(put());
    world.loop.settle();
    // Something else is heard from it, so the connection is good.
    for (int i = 0; i < 6; i++) {
      Asked other = world.ask(get());
      world.loop.settle();
      Far far = world.node(1);
      Request read = far.unanswered.getLast();
      world.loop.pass(SECOND);
      far.answer(read, new Result.Missing());
      assertEquals(new Result.Missing(), other.answer());
    }
    assertEquals(new Result.Written(new Outcome.Unknown(Outcome.Cause.TIMED_OUT)), asked.answer());
    world.node(1).answer(APPLIED);
    assertEquals(1, asked.count());
  }

  @Test
  void aNodeThatKeepsSilentIsGivenUp() {
    Asked asked = world.ask(put());
    world.loop.pass(2_200 * MILLI);
    assertEquals(
        new Result.Written(new Outcome.Unknown(Outcome.Cause.DISCONNECTED)), asked.answer());
    assertTrue(world.node(1).isClosed);
  }

  @Test
  void aNodeThatRespondsToTheKeepAliveIsWaitedFor() {
    Asked asked = world.ask(put());
    world.loop.pass(SECOND);
    Far far = world.node(1);
    far.answer(far.unanswered.getLast(), new Result.Missing());
    world.loop.pass(3 * SECOND);
    assertEquals(APPLIED, far.answer(APPLIED, asked));
  }
}
