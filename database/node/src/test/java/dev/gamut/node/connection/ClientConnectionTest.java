package dev.gamut.node.connection;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.base.Bytes;
import dev.gamut.base.PartitionId;
import dev.gamut.model.Key;
import dev.gamut.model.PartitionBy;
import dev.gamut.model.StrategyKind;
import dev.gamut.model.TableSpec;
import dev.gamut.node.LoneNode;
import dev.gamut.node.Requests;
import dev.gamut.wire.CatalogChange;
import dev.gamut.wire.Operation;
import dev.gamut.wire.Result;
import java.io.IOException;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

final class ClientConnectionTest {
  @Test
  void whoLeavesAnswersUnreadGetsNoMoreReadsButItsWritesAreDone() throws IOException {
    LoneNode lone = LoneNode.started();
    TableSpec spec = new TableSpec("t", StrategyKind.CONSENSUS, PartitionBy.RANGE, 1, 1, List.of());
    PartitionId partition = lone.table(spec).getFirst().id();
    Operation.Get get = new Operation.Get(Key.of("k").encodedKey(PartitionBy.RANGE));
    lone.unreadBytes = 5 << 20;
    Result.Refused refused =
        assertInstanceOf(Result.Refused.class, lone.ask(Requests.to(partition), get));
    assertEquals(Result.Reason.OVERLOADED, refused.reason());
    assertInstanceOf(Result.Changed.class, lone.change(new CatalogChange.CreateTable(named("u"))));
    lone.unreadBytes = 0;
    Result read = lone.ask(Requests.to(partition), get);
    assertInstanceOf(Result.Missing.class, read, read::toString);
  }

  @Test
  void readsOfLargeValuesProceedAsTheClientReceivesThem() throws IOException {
    LoneNode lone = LoneNode.started();
    Requests to = Requests.to(lone.table(named("t")).getFirst().id()).within(5_000_000_000L);
    Bytes key = Key.of("k").encodedKey(PartitionBy.RANGE);
    Result put = lone.ask(to.named(lone.nextName()), Requests.put(key, "x".repeat(7_000)));
    assertInstanceOf(Result.Written.class, put, put::toString);
    lone.leavesUnread = true;
    List<Long> reads =
        Stream.generate(() -> lone.send(to, new Operation.Get(key))).limit(2_000).toList();
    for (int i = 0; i < 90 && !reads.stream().allMatch(lone::isAnswered); i++) {
      lone.loop.pass(10_000_000);
      assertTrue(lone.unreadBytes < 6 << 20, lone.unreadBytes + " bytes are unread");
      lone.unreadBytes = 0;
    }
    for (long read : reads) {
      Result result = lone.await(read);
      assertInstanceOf(Result.Found.class, result, result::toString);
    }
  }

  @Test
  void deferredScansAreNotChargedForTheirResponses() throws IOException {
    LoneNode lone = LoneNode.started();
    Requests to = Requests.to(lone.table(named("t")).getFirst().id()).within(5_000_000_000L);
    Operation.Scan scan = new Operation.Scan(Bytes.EMPTY, null, Bytes.EMPTY, 10, 1 << 20);
    lone.unreadBytes = 5 << 20;
    List<Long> scans = Stream.generate(() -> lone.send(to, scan)).limit(50).toList();
    lone.loop.pass(10_000_000);
    assertTrue(scans.stream().noneMatch(lone::isAnswered));
    lone.unreadBytes = 0;
    for (long id : scans) {
      Result result = lone.await(id);
      assertFalse(result instanceof Result.Refused, result::toString);
    }
  }

  @Test
  void newReadsDoNotOvertakeDeferredOnes() throws IOException {
    LoneNode lone = LoneNode.started();
    Requests to = Requests.to(lone.table(named("t")).getFirst().id()).within(5_000_000_000L);
    Operation.Get get = new Operation.Get(Key.of("k").encodedKey(PartitionBy.RANGE));
    lone.unreadBytes = 5 << 20;
    long first = lone.send(to, get);
    lone.loop.pass(10_000_000);
    lone.unreadBytes = 3 << 20;
    long second = lone.send(to, get);
    lone.loop.pass(10_000_000);
    assertFalse(lone.isAnswered(second));
    lone.unreadBytes = 0;
    assertInstanceOf(Result.Missing.class, lone.await(first));
    assertInstanceOf(Result.Missing.class, lone.await(second));
  }

  @Test
  void aWriteThatComesAfterItsTimeIsRefusedAndNotCarriedOut() throws IOException {
    LoneNode lone = LoneNode.started();
    PartitionId partition = lone.table(named("t")).getFirst().id();
    Bytes key = Key.of("k").encodedKey(PartitionBy.RANGE);
    Requests write = Requests.to(partition).within(1_000_000_000L);
    lone.delayNanos = 900_000_000L;
    Result inTime = lone.ask(write.named(lone.nextName()), Requests.put(key, "82"));
    assertInstanceOf(Result.Written.class, inTime, inTime::toString);
    lone.delayNanos = 1_100_000_000L;
    Result late = lone.ask(write.named(lone.nextName()), Requests.put(key, "66"));
    assertEquals(Result.Reason.TOO_LATE, assertInstanceOf(Result.Refused.class, late).reason());
    lone.delayNanos = 0;
    Result.Found found =
        assertInstanceOf(
            Result.Found.class, lone.ask(Requests.to(partition), new Operation.Get(key)));
    assertEquals(Bytes.utf8("82"), found.item().single().value().bytes());
  }

  @Test
  void aClientWhoseClockIsAheadIsNotBelieved() throws IOException {
    LoneNode lone = LoneNode.started();
    PartitionId partition = lone.table(named("t")).getFirst().id();
    lone.delayNanos = -3_600_000_000_000L;
    Requests late = Requests.to(partition).within(0);
    Result read = lone.ask(late, new Operation.Get(Key.of("k").encodedKey(PartitionBy.RANGE)));
    assertEquals(Result.Reason.TOO_LATE, assertInstanceOf(Result.Refused.class, read).reason());
  }

  private static TableSpec named(String name) {
    return new TableSpec(name, StrategyKind.CONSENSUS, PartitionBy.RANGE, 1, 1, List.of());
  }
}
