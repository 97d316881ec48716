package dev.gamut.model;

import dev.gamut.base.Bytes;
import dev.gamut.base.Dot;
import dev.gamut.base.Frontier;
import dev.gamut.base.HybridTime;
import dev.gamut.base.NodeId;
import dev.gamut.base.PartitionId;
import dev.gamut.base.RandomSource;
import dev.gamut.base.Version;
import java.math.BigDecimal;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.Supplier;

/// Makes values of the model from a seed, with the edges of every range among them.
public final class ModelSamples {
  private static final byte[] OFTEN = {0, 1, 2, 'a', 'b', (byte) 0xfe, (byte) 0xff};

  private ModelSamples() {}

  /// Any 64 bits, small ones and extremes more often.
  public static long number(RandomSource entropy) {
    return switch (entropy.below(4)) {
      case 0 -> entropy.below(4);
      case 1 -> List.of(-1L, Long.MAX_VALUE, Long.MIN_VALUE, 127L, 128L).get(entropy.below(5));
      case 2 -> entropy.nextLong() >>> entropy.below(64);
      default -> entropy.nextLong();
    };
  }

  public static long natural(RandomSource entropy) {
    return number(entropy) & Long.MAX_VALUE;
  }

  /// From 0 to the greatest that an option or a limit allows, which comes often.
  public static long upTo(RandomSource entropy, long max) {
    return switch (entropy.below(4)) {
      case 0 -> max;
      case 1 -> natural(entropy) % (Math.min(max, 300) + 1);
      default -> max == Long.MAX_VALUE ? natural(entropy) : natural(entropy) % (max + 1);
    };
  }

  /// As [#upTo], but at least 1.
  public static int countTo(RandomSource entropy, int max) {
    return 1 + (int) upTo(entropy, max - 1);
  }

  /// A time to live, in milliseconds.
  public static long ttl(RandomSource entropy) {
    return 1 + upTo(entropy, Limits.TTL_MILLIS_MAX - 1);
  }

  /// Few different bytes, those that escaping and order hang on among them.
  public static Bytes bytes(RandomSource entropy, int lengthMax) {
    byte[] array = new byte[entropy.below(lengthMax + 1)];
    for (int i = 0; i < array.length; i++) {
      array[i] =
          entropy.chance(0.7) ? OFTEN[entropy.below(OFTEN.length)] : (byte) entropy.nextLong();
    }
    return Bytes.wrap(array);
  }

  public static String text(RandomSource entropy) {
    return List.of("", "a", "naïve", "日本", "🙂", "a\0b", "n1:7400").get(entropy.below(7));
  }

  public static NodeId node(RandomSource entropy) {
    return new NodeId(1 + (int) (natural(entropy) % Integer.MAX_VALUE));
  }

  public static List<NodeId> nodes(RandomSource entropy, int countMin) {
    return list(countMin + entropy.below(4), () -> node(entropy));
  }

  public static PartitionId partition(RandomSource entropy) {
    return new PartitionId(natural(entropy));
  }

  public static Version version(RandomSource entropy) {
    return new Version(new HybridTime(number(entropy)), new Dot(number(entropy), number(entropy)));
  }

  public static Value value(RandomSource entropy) {
    Value.Kind kind = Value.Kind.values()[entropy.below(Value.Kind.values().length)];
    boolean expires = kind != Value.Kind.TOMBSTONE && entropy.chance(0.2);
    Value value = new Value(kind, bytes(entropy, 20), expires ? ttl(entropy) : 0);
    return value.isTombstone() ? Value.TOMBSTONE : value;
  }

  public static Item item(RandomSource entropy) {
    if (entropy.chance(0.5)) {
      return new Item(
          list(1 + entropy.below(3), () -> new Item.Sibling(version(entropy), value(entropy))),
          Frontier.EMPTY);
    }
    return new Item(list(entropy.below(3), () -> sibling(entropy)), frontier(entropy));
  }

  private static Item.Sibling sibling(RandomSource entropy) {
    WriteName name = new WriteName(1 + natural(entropy) / 2, number(entropy));
    return new Item.Sibling(
        version(entropy), value(entropy), entropy.chance(0.5) ? name : WriteName.NONE);
  }

  public static LostValue lost(RandomSource entropy) {
    return new LostValue(bytes(entropy, 9), sibling(entropy), version(entropy));
  }

  public static Frontier frontier(RandomSource entropy) {
    Frontier frontier = Frontier.EMPTY;
    for (int i = entropy.below(6); i > 0; i--) {
      long first = 1 + natural(entropy) / 4;
      long origin = number(entropy);
      frontier = frontier.join(Frontier.ofRange(origin, first, first + natural(entropy) / 4));
    }
    return frontier;
  }

  public static Context context(RandomSource entropy) {
    return new Context(frontier(entropy), new HybridTime(number(entropy)));
  }

  public static Condition condition(RandomSource entropy) {
    Condition ofItem = conditionOfItem(entropy);
    return entropy.chance(0.2)
        ? new Condition.Fenced(
            List.of("a", "backup:1", "🙂").get(entropy.below(3)), 1 + natural(entropy) / 2, ofItem)
        : ofItem;
  }

  private static Condition conditionOfItem(RandomSource entropy) {
    return switch (entropy.below(6)) {
      case 0 -> new Condition.Always();
      case 1 -> new Condition.Absent();
      case 2 -> new Condition.Present();
      case 3 -> new Condition.VersionIs(version(entropy));
      case 4 -> new Condition.ValueIs(value(entropy));
      default -> new Condition.Seen(context(entropy));
    };
  }

  public static DocumentChange change(RandomSource entropy) {
    DocumentChange change = DocumentChange.NOTHING;
    for (int i = entropy.below(4); i >= 0; i--) {
      String field = List.of("a", "b.c", "ü").get(entropy.below(3));
      change =
          switch (entropy.below(5)) {
            case 0 -> change.add(field, natural(entropy)).atLeast(-natural(entropy));
            case 1 -> change.add(field, new BigDecimal("-1.50")).atMost(natural(entropy));
            case 2 -> change.set(field, "\"é\n");
            case 3 -> change.appendJson(field, "[null, {\"a\": 1e3}]");
            default -> change.remove(field);
          };
    }
    change = entropy.chance(0.3) ? change.orCreate("{\"n\":0}") : change;
    return switch (entropy.below(3)) {
      case 0 -> change;
      case 1 -> change.expiringAfter(Duration.ZERO);
      default -> change.expiringAfter(Duration.ofMillis(ttl(entropy)));
    };
  }

  public static Outcome outcome(RandomSource entropy) {
    return switch (entropy.below(6)) {
      case 5 ->
          new Outcome.Aborted(
              (int) upTo(entropy, Limits.TRANSACTION_KEY_COUNT_MAX) - 1, text(entropy));
      case 0 -> new Outcome.Applied(version(entropy));
      case 3 -> new Outcome.Changed(version(entropy), list(entropy.below(3), () -> text(entropy)));
      case 4 -> new Outcome.Impossible(version(entropy), text(entropy));
      case 1 -> new Outcome.Rejected(version(entropy));
      default -> {
        Outcome.Cause[] causes = Outcome.Cause.values();
        yield new Outcome.Unknown(causes[entropy.below(causes.length)]);
      }
    };
  }

  public static Level.Kind levelKind(RandomSource entropy) {
    return Level.Kind.values()[entropy.below(Level.Kind.values().length)];
  }

  public static Level level(RandomSource entropy) {
    if (entropy.chance(0.3)) {
      return Level.LINEARIZABLE;
    }
    return new Level(
        list(
            1 + entropy.below(8),
            () -> new Level.Rung(levelKind(entropy), number(entropy), number(entropy))));
  }

  public static OperationId operation(RandomSource entropy) {
    long client = number(entropy);
    if (client == 0 || entropy.chance(0.2)) {
      return OperationId.NONE;
    }
    long sequence = 1 + natural(entropy) / 2;
    long lowest = 1 + natural(entropy) % sequence;
    return new OperationId(client, sequence, lowest, new HybridTime(number(entropy)));
  }

  public static Receipt receipt(RandomSource entropy) {
    return new Receipt(
            levelKind(entropy),
            entropy.below(256),
            node(entropy),
            partition(entropy),
            nodes(entropy, 0),
            nodes(entropy, 0),
            nodes(entropy, 0),
            number(entropy),
            version(entropy),
            entropy.chance(0.5) ? null : node(entropy))
        .expiringIn(entropy.chance(0.5) ? 0 : ttl(entropy));
  }

  public static IndexSpec index(RandomSource entropy) {
    List<String> fields = List.of("f" + entropy.below(9), "a.b" + entropy.below(9));
    return new IndexSpec(
        natural(entropy), "i" + entropy.below(99), fields.subList(0, 1 + entropy.below(2)));
  }

  public static Member member(RandomSource entropy) {
    return new Member(
        node(entropy),
        text(entropy),
        text(entropy),
        text(entropy),
        Member.State.values()[entropy.below(Member.State.values().length)]);
  }

  public static TableSpec spec(RandomSource entropy) {
    return SpecSamples.spec(entropy);
  }

  /// The same with a time to live, if it can have one.
  public static TableSpec expiring(TableSpec spec, Duration ttl) {
    return spec.quorums().conflict() == ConflictPolicy.COUNTER ? spec : spec.withTtl(ttl);
  }

  public static PartitionDescriptor descriptor(RandomSource entropy) {
    Bytes from = bytes(entropy, 5);
    List<NodeId> replicas =
        list(countTo(entropy, Limits.REPLICA_COUNT_OF_SITES_MAX), () -> node(entropy));
    return new PartitionDescriptor(
        partition(entropy),
        new TableId((int) (natural(entropy) & Integer.MAX_VALUE)),
        number(entropy),
        number(entropy),
        from,
        entropy.chance(0.3) ? null : Bytes.concat(from, Bytes.wrap(new byte[] {1})),
        replicas,
        entropy.chance(0.5) ? PartitionDescriptor.Peers.NONE : peers(entropy, replicas));
  }

  private static PartitionDescriptor.Peers peers(RandomSource entropy, List<NodeId> replicas) {
    List<NodeId> fallbacks = nodes(entropy, 0);
    return new PartitionDescriptor.Peers(
        fallbacks,
        list(replicas.size() + fallbacks.size(), () -> number(entropy)),
        list(entropy.below(3), () -> number(entropy)),
        null,
        entropy.chance(0.5) ? List.of() : List.of(replicas.getFirst()));
  }

  public static Table table(RandomSource entropy) {
    TableSpec spec = spec(entropy);
    TableId id = new TableId((int) upTo(entropy, Integer.MAX_VALUE));
    List<PartitionDescriptor> partitions = new ArrayList<>();
    Bytes from = Bytes.EMPTY;
    int count = 1 + entropy.below(4);
    for (int i = 0; i < count; i++) {
      Bytes to = i + 1 < count ? Bytes.wrap(new byte[] {(byte) (i + 1), 7}) : null;
      partitions.add(
          new PartitionDescriptor(
              partition(entropy), id, number(entropy), 1, from, to, nodes(entropy, 1)));
      from = to == null ? Bytes.EMPTY : to;
    }
    return new Table(id, spec, partitions);
  }

  public static Flag flag(RandomSource entropy) {
    return new Flag(
        "f" + entropy.below(1_000),
        (int) upTo(entropy, Flag.ALL),
        entropy.chance(0.5) ? "" : "{\"a\": " + entropy.below(99) + "}",
        natural(entropy));
  }

  public static User user(RandomSource entropy) {
    TreeMap<String, Right> rights = new TreeMap<>();
    for (int i = 0; i < entropy.below(4); i++) {
      rights.put("t" + entropy.below(9), Right.values()[entropy.below(Right.values().length)]);
    }
    Bytes digest = entropy.chance(0.3) ? Bytes.EMPTY : User.digest("t" + entropy.below(99));
    return new User("u" + entropy.below(1_000), digest, rights, natural(entropy));
  }

  public static Degradation degradation(RandomSource entropy) {
    return new Degradation(true, entropy.chance(0.5), entropy.chance(0.5) ? "" : "lite");
  }

  public static TableAlteration alteration(RandomSource entropy) {
    Map<String, Object> all =
        new HashMap<>(
            Map.of(
                "ttl",
                ttl(entropy) + "ms",
                "readQuorum",
                countTo(entropy, Limits.REPLICA_COUNT_MAX),
                "acknowledge",
                "sync",
                "whenTooFew",
                "go-on",
                "defaultLevel",
                "bounded=2s | eventual",
                "whenOverloaded",
                degradation(entropy)));
    all.keySet().removeIf(unused -> entropy.chance(0.5));
    return TableAlteration.parse(all);
  }

  /// One with what the first format has no place for.
  static Table indexedTable(RandomSource entropy) {
    Table plain = table(entropy);
    TableSpec spec = expiring(plain.spec(), Duration.ofMillis(ttl(entropy)));
    return plain.with(spec, plain.partitions()).with(list(entropy.below(3), () -> index(entropy)));
  }

  public static Catalog catalog(RandomSource entropy) {
    UUID cluster = new UUID(entropy.nextLong(), entropy.nextLong());
    Catalog catalog = Catalog.first(cluster, list(entropy.below(4), () -> member(entropy)));
    Catalog.Counters counters =
        new Catalog.Counters(
            (int) upTo(entropy, Integer.MAX_VALUE),
            number(entropy),
            number(entropy),
            number(entropy));
    catalog = catalog.withCounters(counters);
    for (int i = 0; i < entropy.below(4); i++) {
      catalog = catalog.with(natural(entropy), table(entropy), counters);
    }
    for (int i = 0; entropy.chance(0.5) && i < 3; i++) {
      catalog = catalog.with(natural(entropy), flag(entropy));
    }
    for (int i = 0; entropy.chance(0.3) && i < 3; i++) {
      catalog = catalog.with(natural(entropy), user(entropy));
    }
    return catalog;
  }

  public static <T> List<T> list(int count, Supplier<T> element) {
    List<T> all = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      all.add(element.get());
    }
    return all;
  }
}
