package dev.gamut.model;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.base.ByteReader;
import dev.gamut.base.ByteWriter;
import dev.gamut.base.Bytes;
import dev.gamut.base.MalformedException;
import dev.gamut.model.Acknowledgement.Mode;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// What a single-leader table can choose, and what it has when nobody chooses.
final class AcknowledgementTest {
  private static final TableSpec EVENTS = TableSpec.singleLeader("events");

  private static void refused(String part, Runnable making) {
    Exception thrown = assertThrows(IllegalArgumentException.class, making::run);
    String message = String.valueOf(thrown.getMessage());
    assertTrue(message.contains(part), message);
  }

  @Test
  void halfTheReplicasAreUsualForEveryNumberOfThem() {
    for (int replicas = 1; replicas <= Limits.REPLICA_COUNT_MAX; replicas++) {
      Acknowledgement usual = EVENTS.withReplicas(replicas).acknowledgement();
      assertEquals(Acknowledgement.semiSync(replicas / 2), usual);
      assertEquals(replicas / 2 + 1, usual.copies(replicas), "a majority with the leader");
    }
    assertEquals(1, EVENTS.forNodes(3).acknowledgement().syncReplicas());
    assertEquals(2, EVENTS.forNodes(3).withReplicas(5).acknowledgement().syncReplicas());
    TableSpec old =
        new TableSpec("e", StrategyKind.SINGLE_LEADER, PartitionBy.HASH, 1, 5, List.of());
    assertEquals(Acknowledgement.semiSync(2), old.acknowledgement());
  }

  @Test
  void whatIsChosenStaysWhenTheTableChangesOtherwise() {
    Acknowledgement chosen = Acknowledgement.semiSync(2).orContinue();
    TableSpec spec = EVENTS.with(chosen).forNodes(3).withTtl(Duration.ofHours(1));
    assertEquals(chosen, spec.acknowledgement());
    assertEquals(chosen, spec.byRange("m").withPartitions(2).acknowledgement());
    assertEquals(chosen, spec.byRange().cutAt(List.of(Bytes.utf8("c"))).acknowledgement());
    assertEquals(3, Acknowledgement.SYNC.copies(3));
    assertEquals(1, Acknowledgement.ASYNC.copies(3));
  }

  @Test
  void whatCannotBeIsRefusedWithWhatToDo() {
    TableSpec five = EVENTS.withReplicas(5);
    refused("specify 2 or more, or async", () -> five.with(Acknowledgement.semiSync(1)));
    refused("the maximum is 4", () -> five.with(Acknowledgement.semiSync(5)));
    refused("at most 6", () -> Acknowledgement.semiSync(7));
    refused("choose semi-sync", () -> new Acknowledgement(Mode.SYNC, 1, false));
    refused("choose semi-sync or sync", Acknowledgement.ASYNC::orContinue);
    refused("not to consensus", () -> TableSpec.consensus("c").with(Acknowledgement.ASYNC));
    refused("async, semi-sync, sync", () -> Mode.parse("always"));
    assertEquals(Mode.SEMI_SYNC, Mode.parse(" Semi-Sync"));
  }

  @Test
  void bytesThatNameNoneAreRefused() {
    for (List<Integer> wrong : List.of(List.of(3, 0, 0), List.of(0, 1, 0), List.of(0, 0, 1))) {
      ByteWriter out = new ByteWriter();
      wrong.forEach(out::u8);
      ByteReader in = new ByteReader(out.take());
      assertThrows(MalformedException.class, () -> Acknowledgement.read(in), wrong.toString());
    }
  }

  @ParameterizedTest
  @CsvSource({"continue, go-on", "reject, refuse"})
  void bothSpellingsAreAcceptedButOneIsStoredAndTheOtherShown(String standard, String stored) {
    for (String word : List.of(standard, stored)) {
      assertEquals(stored, Acknowledgement.parse("sync", 0, word).whenTooFew());
      TableSpec created =
          TableOptions.create("t", Map.of("strategy", "single-leader", "whenTooFew", word));
      assertEquals(stored, TableOptions.fields(created).get("whenTooFew"));
      TableAlteration alteration = TableAlteration.parse(Map.of("whenTooFew", word));
      assertEquals(Map.of("whenTooFew", stored), alteration.options());
      assertEquals(Map.of("whenTooFew", stored), alteration.fields());
      assertEquals("--when-too-few " + standard, alteration.flags());
    }
  }

  @Test
  @SuppressWarnings("deprecation")
  void orGoOnIsAnAliasOfOrContinue() {
    assertEquals(Acknowledgement.SYNC.orContinue(), Acknowledgement.SYNC.orGoOn());
  }
}
