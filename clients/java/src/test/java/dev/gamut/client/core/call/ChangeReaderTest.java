package dev.gamut.client.core.call;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.base.Bytes;
import dev.gamut.base.Frontier;
import dev.gamut.base.HybridTime;
import dev.gamut.base.MalformedException;
import dev.gamut.base.NodeId;
import dev.gamut.base.PartitionId;
import dev.gamut.client.core.Call;
import dev.gamut.client.core.Failure;
import dev.gamut.client.core.Reply;
import dev.gamut.model.Catalog;
import dev.gamut.model.ChangePosition;
import dev.gamut.model.ChangeRecord;
import dev.gamut.model.ChangeRecord.ItemChange;
import dev.gamut.model.Item;
import dev.gamut.model.Key;
import dev.gamut.model.PartitionBy;
import dev.gamut.model.PartitionDescriptor;
import dev.gamut.model.PartitionPosition;
import dev.gamut.model.Table;
import dev.gamut.model.TableId;
import dev.gamut.model.TableSpec;
import dev.gamut.model.Value;
import dev.gamut.wire.Operation.ReadChanges;
import dev.gamut.wire.Result.EncodedChange;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/// What "no changes" means when a partition is not reached, and after a backup was put back.
final class ChangeReaderTest {
  private static final long MILLI = 1_000_000;
  private static final Bytes MIDDLE = Key.encodedPrefix(Bytes.utf8("m"));

  private final ToyWorld world = new ToyWorld(1);
  private final List<Reply> replies = new ArrayList<>();

  /// An entry of the log that changed nothing.
  private static final long QUIET = -1;

  /// The changes of both partitions: when each was made, by its index from 1 on.
  private final List<Long> log = new ArrayList<>(List.of(10L, 20L, 30L));

  /// How many changes a page has room for.
  private int countMax = 100;

  /// How many of them a replica has that need not be the newest.
  private int behind;

  private boolean isSilent;

  /// How much later than the first partition the second one responds.
  private long delayNanos;

  private ChangeReader from(ChangePosition position) {
    return new ChangeReader(this::answer, world, world, "orders", position, -1);
  }

  private static PartitionDescriptor partition(int id, Bytes from, @Nullable Bytes to) {
    return new PartitionDescriptor(
        new PartitionId(id), new TableId(1), 1, id, from, to, List.of(new NodeId(1)));
  }

  /// Partition 2 cannot be reached while it is silent.
  private void answer(Call call, Consumer<Reply> done) {
    Reply reply =
        switch (call) {
          case Call.RecallCatalog unused ->
              new Reply.CatalogIs(Catalog.first(new UUID(1, 1), List.of()));
          case Call.RecallTable unused ->
              new Reply.TableIs(
                  new Table(
                      new TableId(1),
                      TableSpec.consensus("orders")
                          .byRange("m")
                          .withReplicas(1)
                          .withChanges(Duration.ofDays(1)),
                      List.of(partition(1, Bytes.EMPTY, MIDDLE), partition(2, MIDDLE, null))));
          case Call.ReadChanges of when isSilent && of.partition().value() == 2 ->
              Reply.Failed.of(Failure.Reason.UNAVAILABLE, "n2 does not answer");
          case Call.ReadChanges of -> changes(of);
          default -> throw new AssertionError(call);
        };
    boolean isLate = call instanceof Call.ReadChanges of && of.partition().value() == 2;
    world.after(MILLI + (isLate ? delayNanos : 0), () -> done.accept(reply));
  }

  private Reply.PartitionChanges changes(Call.ReadChanges asked) {
    boolean isFromNow = asked.after().equals(ReadChanges.FROM_NOW);
    int last = isFromNow ? lastChange() : log.size() - behind;
    long after = after(asked, last);
    List<EncodedChange> records = new ArrayList<>();
    for (int i = (int) after + 1; i <= last && !isBegin(asked); i++) {
      if (log.get(i - 1) == QUIET) {
        continue;
      }
      if (records.size() == countMax) {
        return new Reply.PartitionChanges(records, records.getLast().position(), false, "");
      }
      Item item = Item.of(ToyCluster.version(i), Value.text("v" + i));
      List<ItemChange> change =
          List.of(new ItemChange(Key.of("k" + i).encodedKey(PartitionBy.RANGE), null, item));
      HybridTime time = HybridTime.ofMillis(log.get(i - 1));
      records.add(new EncodedChange(at(i), new ChangeRecord(time, change, false, null).encode()));
    }
    return new Reply.PartitionChanges(
        records, at(isBegin(asked) ? after : Math.max(after, last)), false, "");
  }

  private int lastChange() {
    int last = log.size();
    while (last > 0 && log.get(last - 1) == QUIET) {
      last--;
    }
    return last;
  }

  private static boolean isBegin(Call.ReadChanges asked) {
    return asked.after().equals(ReadChanges.FROM_NOW)
        || asked.after().equals(ReadChanges.FROM_START);
  }

  private static long after(Call.ReadChanges asked, int last) {
    if (isBegin(asked)) {
      return asked.after().equals(ReadChanges.FROM_NOW) ? last : 0;
    }
    try {
      return PartitionPosition.read(asked.after()).index();
    } catch (MalformedException e) {
      throw new AssertionError(e);
    }
  }

  private static Bytes at(long index) {
    return new PartitionPosition(index, 0, 0, Frontier.EMPTY).encode();
  }

  /// What a new reader gets that goes on from a position, as a program that has saved it does.
  private Reply next(ChangePosition position) {
    replies.clear();
    ChangeReader reader = from(ChangePosition.parse(position.toString()));
    reader.nextOrNone(10 * MILLI, replies::add);
    world.runMillis(6_000);
    reader.close();
    return replies.getFirst();
  }

  /// Reads until a page is empty, and returns where that was.
  private ChangePosition readAll(ChangePosition from, String... keys) {
    List<String> found = new ArrayList<>();
    ChangePosition position = from;
    while (true) {
      Reply reply = next(position);
      Reply.Changes page = assertInstanceOf(Reply.Changes.class, reply, reply.toString());
      position = page.position();
      if (page.changes().isEmpty()) {
        assertEquals(List.of(keys), found.stream().sorted().toList());
        return position;
      }
      page.changes().forEach(change -> found.add(change.key().partitionKey().toUtf8()));
    }
  }

  @Test
  void anEmptyPageIsGivenOnlyWhenEachPartitionHasSaidThatItHasNothing() {
    isSilent = true;
    ChangeReader reader = from(ChangePosition.NOW);
    reader.nextOrNone(10 * MILLI, replies::add);
    world.runMillis(6_000);
    Reply.Failed failed = assertInstanceOf(Reply.Failed.class, replies.getFirst());
    assertEquals(Failure.Reason.UNAVAILABLE, failed.failure().reason());
    assertTrue(failed.failure().message().contains("n2 does not answer"));

    isSilent = false;
    reader.nextOrNone(10 * MILLI, replies::add);
    world.runMillis(200);
    Reply.Changes none = assertInstanceOf(Reply.Changes.class, replies.getLast());
    assertEquals(ChangePosition.Kind.OF_TABLE, none.position().kind());
    assertEquals(2, none.position().partitions().size());
    assertTrue(none.isCaughtUp());
  }

  /// As programs in Java ask, which keep the reader and its place.
  @Test
  void whoeverKeepsTheReaderHearsInTimeThatThereIsNothingYet() {
    isSilent = true;
    from(ChangePosition.NOW).next(10 * MILLI, replies::add);
    world.runMillis(11);
    Reply.Changes none = assertInstanceOf(Reply.Changes.class, replies.getFirst());
    assertEquals(ChangePosition.NOW, none.position());
    assertFalse(none.isCaughtUp());
  }

  @Test
  void whoeverReadsATableThatIsNotThereHearsThatAtOnce() {
    Reply none = Reply.Failed.of(Failure.Reason.NO_SUCH_TABLE, "there is no table orders");
    new ChangeReader(
            (unused, done) -> done.accept(none), world, world, "orders", ChangePosition.NOW, -1)
        .next(1_000 * MILLI, replies::add);
    assertEquals(List.of(none), replies);
  }

  @Test
  void aMissingFeedIsReportedAfterOneReadOfADistantCatalog() {
    TableSpec spec = TableSpec.consensus("orders").withPartitions(1).withReplicas(1);
    Reply table =
        new Reply.TableIs(
            new Table(new TableId(1), spec, List.of(partition(1, Bytes.EMPTY, null))));
    BiConsumer<Call, Consumer<Reply>> client =
        (call, done) -> {
          switch (call) {
            case Call.RecallTable unused -> done.accept(table);
            case Call.GetTable unused -> world.after(2_000 * MILLI, () -> done.accept(table));
            default -> answer(call, done);
          }
        };
    new ChangeReader(client, world, world, "orders", ChangePosition.START, -1)
        .nextOrNone(0, replies::add);
    world.runMillis(2_100);
    assertEquals(
        Failure.Reason.BAD_REQUEST,
        assertInstanceOf(Reply.Failed.class, replies.getFirst()).failure().reason());
  }

  @Test
  void aPollOutlastsASlowSearchForItsTable() {
    new ChangeReader(
            (call, done) ->
                world.after(
                    call instanceof Call.ReadChanges ? MILLI : 3_000 * MILLI,
                    () -> answer(call, done)),
            world,
            world,
            "orders",
            ChangePosition.START,
            -1)
        .nextOrNone(0, replies::add);
    world.runMillis(20_000);
    assertInstanceOf(Reply.Changes.class, replies.getFirst());
  }

  @Test
  void aPollBetweenDistantNodesOutlastsAFailover() {
    isSilent = true;
    ChangeReader reader = from(ChangePosition.NOW);
    reader.extendTimeout(16_000 * MILLI);
    reader.nextOrNone(0, replies::add);
    world.runMillis(10_000);
    isSilent = false;
    world.runMillis(1_000);
    assertTrue(assertInstanceOf(Reply.Changes.class, replies.getFirst()).isCaughtUp());
  }

  @Test
  void whoeverGoesOnGetsWhatComesNext() {
    ChangePosition read = readAll(ChangePosition.START, "k1", "k1", "k2", "k2", "k3", "k3");
    readAll(read);
    log.add(40L);
    readAll(read, "k4", "k4");
    // As released programs hand it on: further on, with the witness of before.
    log.add(50L);
    ChangePosition further = read.with(new PartitionId(1), at(4)).with(new PartitionId(2), at(4));
    readAll(further, "k5", "k5");
  }

  @Test
  void aReplicaThatIsBehindIsNotTakenForAnotherLog() {
    ChangePosition read = readAll(ChangePosition.START, "k1", "k1", "k2", "k2", "k3", "k3");
    behind = 2;
    readAll(read);
  }

  /// The log had 3 changes when the position was read. Then it went back to 2, and has grown since.
  @Test
  void afterABackupWasPutBackTheReaderHearsThatItHasMissedSome() {
    ChangePosition all = readAll(ChangePosition.START, "k1", "k1", "k2", "k2", "k3", "k3");
    for (ChangePosition read : List.of(all, readAll(ChangePosition.NOW))) {
      log.subList(2, log.size()).clear();
      assertInstanceOf(Reply.ChangesGone.class, next(read), "shorter");
      log.addAll(List.of(35L, 45L, 55L));
      ChangePosition oldest =
          assertInstanceOf(Reply.ChangesGone.class, next(read), "longer").oldest();
      readAll(oldest, "k3", "k3", "k4", "k4", "k5", "k5");
    }
  }

  /// The last change that was read fills the page with which its reader goes on.
  @Test
  void aPageWithNothingNewIsNotTakenForTheEnd() {
    countMax = 1;
    readAll(ChangePosition.START, "k1", "k1", "k2", "k2", "k3", "k3");
  }

  @Test
  void afterABackupWasPutBackNoNewChangeHidesBehindAnOldPosition() {
    log.addAll(List.of(QUIET, QUIET, QUIET));
    ChangePosition read = readAll(ChangePosition.START, "k1", "k1", "k2", "k2", "k3", "k3");
    readAll(read);
    log.set(3, 40L);
    assertInstanceOf(Reply.ChangesGone.class, next(read), "behind a change that is there still");

    log.replaceAll(unused -> QUIET);
    ChangePosition none = readAll(ChangePosition.START);
    readAll(none);
    log.set(3, 50L);
    assertInstanceOf(Reply.ChangesGone.class, next(none), "where there was none");
  }

  /// Returns the position at the end of both partitions, and then adds changes after it.
  private ChangePosition beforeChangesAt(Long... millis) {
    ChangePosition position = readAll(ChangePosition.NOW);
    log.addAll(List.of(millis));
    return position;
  }

  private static List<Long> partitions(Reply page) {
    return assertInstanceOf(Reply.Changes.class, page).changes().stream()
        .map(change -> change.partition().value())
        .toList();
  }

  @Test
  void theOnlyPageOfAReaderIncludesPartitionsThatRespondLater() {
    ChangePosition position = beforeChangesAt(40L);
    delayNanos = 200 * MILLI;
    assertEquals(List.of(1L, 2L), partitions(next(position)));
  }

  @Test
  void aPartitionThatDoesNotRespondDelaysAPageByOneSecond() {
    ChangeReader reader = from(beforeChangesAt(40L));
    delayNanos = 60_000 * MILLI;
    replies.clear();
    reader.nextOrNone(30_000 * MILLI, replies::add);
    world.runMillis(1_100);
    assertEquals(List.of(1L), partitions(replies.getFirst()));
  }

  @Test
  void fullPagesOfNewReadersStartWithTheOldestChange() {
    ChangePosition position = beforeChangesAt(40L, 50L, 60L);
    List<Long> read = new ArrayList<>();
    for (int i = 0; i < 4; i++) {
      ChangeReader reader = from(position);
      reader.limitPages(1);
      reader.nextOrNone(0, replies::add);
      world.runMillis(100);
      reader.close();
      read.addAll(partitions(replies.getLast()));
      position = ((Reply.Changes) replies.getLast()).position();
    }
    assertEquals(List.of(1L, 2L, 1L, 2L), read);
  }
}
