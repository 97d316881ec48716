package dev.gamut.simulation.backup;

import dev.gamut.backup.item.ValueWithExpiry;
import dev.gamut.base.Bytes;
import dev.gamut.base.RandomSource;
import dev.gamut.model.IndexSpec;
import dev.gamut.model.Key;
import dev.gamut.model.Member;
import dev.gamut.model.TableSpec;
import dev.gamut.model.Value;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// The data of one application, whose table is renamed, migrated and replaced during a run.
final class BackupSimulationData {
  static final String INDEX = "by-group";
  static final String LOCK = "writer";
  static final int KEYS = 24;

  /// The only key that receives fenced writes.
  static final Key FENCED_KEY = key(0);

  /// What a key holds. A migration does not change it.
  enum Kind {
    ONE_VALUE,
    SIBLINGS,
    COUNTER
  }

  final Kind kind;
  final long ttlMillis;
  final IndexSpec.@Nullable Scope index;

  /// The name that the application uses now.
  String name;

  BackupSimulationData(String name, RandomSource random) {
    this.name = name;
    this.kind =
        random.chance(0.6) ? Kind.ONE_VALUE : random.chance(0.5) ? Kind.SIBLINGS : Kind.COUNTER;
    this.ttlMillis = kind != Kind.COUNTER && random.chance(0.3) ? 3_600_000 : 0;
    boolean isGlobal = kind == Kind.ONE_VALUE && random.chance(0.3);
    IndexSpec.Scope scope = isGlobal ? IndexSpec.Scope.GLOBAL : IndexSpec.Scope.LOCAL;
    this.index = kind != Kind.COUNTER && random.chance(0.4) ? scope : null;
  }

  static Key key(int number) {
    String text = "k" + number % 10;
    return number < 20
        ? Key.of(text, number < 10 ? "" : "ü \"")
        : new Key(Bytes.wrap(new byte[] {-1, (byte) number}), Bytes.wrap(new byte[] {-2, 0}));
  }

  /// Draws a definition of the table, with any strategy that can hold this kind of data.
  TableSpec drawSpec(RandomSource random, List<Member> members) {
    boolean isOrdered =
        index == IndexSpec.Scope.GLOBAL
            || (kind != Kind.SIBLINGS && random.chance(kind == Kind.COUNTER ? 0.2 : 0.7));
    TableSpec spec = isOrdered ? drawOrdered(random) : drawConvergent(random);
    spec = random.chance(0.3) ? spec.byRange("k5") : spec.withPartitions(1 + random.below(2));
    spec = spec.withTtl(Duration.ofMillis(ttlMillis)).forMembers(members);
    return index == IndexSpec.Scope.GLOBAL || random.chance(0.2)
        ? spec.withChanges(Duration.ofDays(1))
        : spec;
  }

  private TableSpec drawOrdered(RandomSource random) {
    return random.chance(0.5)
        ? TableSpec.consensus(name)
        : random.chance(0.6) ? TableSpec.singleLeader(name) : TableSpec.local(name);
  }

  private TableSpec drawConvergent(RandomSource random) {
    TableSpec spec = random.chance(0.6) ? TableSpec.leaderless(name) : TableSpec.multiLeader(name);
    return switch (kind) {
      case ONE_VALUE -> random.chance(0.5) ? spec.lastWriterWins() : spec.addWins();
      case SIBLINGS -> spec;
      case COUNTER -> spec.counters();
    };
  }

  /// Returns the written values that a stored value consists of. The increments of a counter are
  /// distinct powers of two.
  List<ValueWithExpiry> writtenValues(ValueWithExpiry stored) {
    if (kind != Kind.COUNTER) {
      return List.of(stored.isDated() ? stored : stored.until(Long.MAX_VALUE));
    }
    long sum = Long.parseLong(stored.value().asText());
    return IntStream.range(0, Long.SIZE)
        .mapToLong(bit -> sum & (1L << bit))
        .filter(amount -> amount != 0)
        .mapToObj(
            amount -> new ValueWithExpiry(Value.document(Long.toString(amount)), Long.MAX_VALUE))
        .toList();
  }
}
