package dev.gamut.node.strategy.leaderless;

import static dev.gamut.testing.InjectedBug.assertDetected;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import dev.gamut.base.Bytes;
import dev.gamut.base.Defect;
import dev.gamut.base.Dot;
import dev.gamut.base.Frontier;
import dev.gamut.model.Condition;
import dev.gamut.model.ConflictPolicy;
import dev.gamut.model.Key;
import dev.gamut.model.Level;
import dev.gamut.model.PartitionBy;
import dev.gamut.model.Quorums;
import dev.gamut.model.SessionMark;
import dev.gamut.model.StrategyKind;
import dev.gamut.model.TableSpec;
import dev.gamut.node.Requests;
import dev.gamut.node.strategy.Asked;
import dev.gamut.wire.Operation;
import dev.gamut.wire.Result;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

final class LeaderlessScansTest {
  private static Result send(LoneHome home, Operation operation) {
    Asked call =
        new Asked(Requests.to(LoneHome.ID).asks(operation, Level.OF_TABLE), new ArrayList<>());
    home.replica().handle(call);
    home.pass();
    home.pass();
    return call.answers().getFirst();
  }

  private static int scan(LoneHome home) {
    return scan(home, Bytes.EMPTY, 10, 1_000).items().size();
  }

  private static Result.Page scan(LoneHome home, Bytes from, int countMax, int sizeMax) {
    Result page = send(home, new Operation.Scan(from, null, Bytes.EMPTY, countMax, sizeMax));
    return assertInstanceOf(Result.Page.class, page);
  }

  /// The second replica never responds, so the tombstone is not collected.
  @Test
  void aScanOmitsTombstones() {
    Quorums quorums = new Quorums(1, 1, false, ConflictPolicy.LAST_WRITER_WINS);
    LoneHome home =
        new LoneHome(
            new TableSpec(
                "t", StrategyKind.LEADERLESS, PartitionBy.RANGE, 1, 2, List.of(), quorums));
    Bytes key = Key.of("k").encodedKey(PartitionBy.RANGE);
    send(home, Requests.put(key, "v"));
    assertEquals(1, scan(home));
    send(home, new Operation.Delete(key, new Condition.Always()));
    assertEquals(0, scan(home));
  }

  @Test
  void aScanWithSmallLimitsSkipsManyTombstonesButNotAllOfThem() {
    LoneHome home = new LoneHome(LoneHome.table(2, 1));
    for (int i = 0; i < 2_500; i++) {
      Operation delete = new Operation.Delete(key(i), new Condition.Always());
      home.replica()
          .handle(
              new Asked(Requests.to(LoneHome.ID).asks(delete, Level.OF_TABLE), new ArrayList<>()));
    }
    send(home, Requests.put(key(2_500), "v"));
    send(home, Requests.put(key(2_501), "v"));
    for (int[] limits : new int[][] {{1, 1_000}, {1_000, 1}}) {
      Result.Page first = scan(home, Bytes.EMPTY, limits[0], limits[1]);
      assertEquals(new Result.Page(List.of(), key(2_000)), first);
      Result.Page second = scan(home, key(2_000), limits[0], limits[1]);
      assertEquals(
          List.of(key(2_500)), second.items().stream().map(each -> each.encodedKey()).toList());
      assertEquals(key(2_501), second.next());
    }
  }

  private static Bytes key(int number) {
    return Key.of("k" + (10_000 + number)).encodedKey(PartitionBy.RANGE);
  }

  /// The replica lacks the third write of origin 7, and has shown the fourth.
  @Test
  void aSessionHasSeenWhatAScanShowedBehindAGap() {
    Frontier seen = Frontier.ofRange(7, 1, 2).with(new Dot(7, 4)).join(Frontier.ofRange(8, 1, 5));
    SessionMark wanted = new SessionMark(List.of(new Dot(7, 4), new Dot(8, 5)));
    assertEquals(wanted, LeaderlessScans.lastOf(seen, Frontier.EMPTY), "writes after a gap");
  }

  @Test
  void ignoringWritesAfterAGapIsDetected() {
    assertDetected(
        Defect.IGNORE_WHAT_SCANS_SHOW,
        "writes after a gap",
        this::aSessionHasSeenWhatAScanShowedBehindAGap);
  }

  /// A partition whose replicas have moved a hundred times has a hundred origins.
  @Test
  void aSessionNeedNotRememberWhatEveryReplicaHas() {
    Frontier old = Frontier.EMPTY;
    for (int origin = 1; origin <= 100; origin++) {
      old = old.join(Frontier.ofRange(origin, 1, 3));
    }
    Frontier seen = old.with(new Dot(100, 4)).with(new Dot(101, 1));
    assertEquals(
        new SessionMark(List.of(new Dot(100, 4), new Dot(101, 1))),
        LeaderlessScans.lastOf(seen, old));
  }
}
