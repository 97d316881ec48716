package dev.gamut.simulation.workload;

import dev.gamut.base.Invariant;
import dev.gamut.base.RandomSource;
import dev.gamut.client.core.Call;
import dev.gamut.client.core.ReadTerms;
import dev.gamut.client.core.Reply;
import dev.gamut.model.Degradation;
import dev.gamut.model.Flag;
import dev.gamut.model.Item;
import dev.gamut.model.Level;
import dev.gamut.model.Receipt;
import dev.gamut.model.TableAlteration;
import dev.gamut.model.TableSpec;
import dev.gamut.wire.CatalogChange;
import java.time.Duration;
import java.util.Map;

/// A logical process with a table of its own that gives eventual reads while a flag says so. It
/// writes rising numbers and reads them: what a receipt calls linearizable shows the last one that
/// was acknowledged, and a read that asks for that gets nothing less. A read with a bound shows all
/// that was acknowledged so long before it began.
final class DegradedReads extends LogicalProcess {
  private static final String FLAG = "lite";
  private static final TableAlteration GIVEN =
      TableAlteration.parse(
          Map.of("whenOverloaded", Degradation.NONE.withEventualReads().alsoByFlag(FLAG)));
  private static final long BOUND_NANOS = 200_000_000;
  private static final Level BOUNDED = Level.bounded(Duration.ofNanos(BOUND_NANOS));
  private static final Level FALLBACK = Level.parse("linearizable<20ms | eventual");
  private static final long PAUSE_NANOS_MAX = 200_000_000;

  private final TableSpec table;
  private final RisingNumbers numbers;

  DegradedReads(Seat seat, int replicas, RandomSource entropy) {
    super(seat, entropy);
    this.table = TableSpec.consensus("feed").withPartitions(1).withReplicas(replicas);
    this.numbers = new RisingNumbers(this, table.name());
  }

  void begin() {
    script(this::use);
  }

  private void use() {
    create(table);
    while (!(change(new CatalogChange.AlterTable(table.name(), GIVEN)) instanceof Reply.Changed)) {
      sleepUpTo(PAUSE_NANOS_MAX);
      create(table);
    }
    takeTurns(PAUSE_NANOS_MAX, this::next);
  }

  private void next() {
    int dice = entropy.below(100);
    if (dice < 5) {
      Flag flag = entropy.chance(0.5) ? Flag.on(FLAG) : Flag.off(FLAG);
      change(new CatalogChange.SetFlag(flag));
    } else if (dice < 40) {
      numbers.write();
    } else if (dice < 55) {
      get(FALLBACK);
    } else {
      Level named = entropy.chance(0.5) ? Level.linearizable() : BOUNDED;
      get(entropy.chance(0.5) ? named : Level.ofTable());
    }
  }

  private void get(Level level) {
    long least = level.equals(BOUNDED) ? numbers.acknowledgedBy(load.nowNanos() - BOUND_NANOS) : 0;
    ReadTerms terms = new ReadTerms(level, true, Load.TIMEOUT_NANOS);
    if (await(new Call.Get(table.name(), numbers.key(), terms))
            instanceof Reply.Read(Item item, Receipt receipt)
        && receipt != null) {
      judge(level, RisingNumbers.of(item), receipt, least);
    }
  }

  /// @param least what it must show at least
  private void judge(Level asked, long found, Receipt receipt, long least) {
    boolean isLinearizable = receipt.level() == Level.Kind.LINEARIZABLE;
    Invariant.check(
        isLinearizable || !asked.equals(FALLBACK) || receipt.rung() == 1,
        "a receipt names the step that was given: %s",
        receipt);
    long acknowledged = numbers.acknowledgedBy(load.nowNanos());
    Invariant.check(
        isLinearizable || !asked.equals(Level.LINEARIZABLE),
        "a linearizable read was given less: %s",
        receipt);
    Invariant.check(
        found <= numbers.written() && found >= (isLinearizable ? acknowledged : least),
        "a read found %d, %d was acknowledged and %d written: %s",
        found,
        acknowledged,
        numbers.written(),
        receipt);
  }
}
