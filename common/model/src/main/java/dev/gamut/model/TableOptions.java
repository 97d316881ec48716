package dev.gamut.model;

import static dev.gamut.model.StrategyKind.LEADERLESS;
import static dev.gamut.model.StrategyKind.MULTI_LEADER;
import static dev.gamut.model.StrategyKind.SINGLE_LEADER;

import dev.gamut.base.Invariant;
import dev.gamut.base.Text;
import dev.gamut.model.TableOption.ValueType;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// All that the creator of a table chooses. The command line, HTTP, gRPC, the Java client and the
/// manual work from this list.
public final class TableOptions {
  static final String CONDITIONAL_ONLY = "conditionalOnly";

  private static final List<StrategyKind> HAVING_QUORUMS = List.of(LEADERLESS, MULTI_LEADER);
  private static final List<StrategyKind> HAVING_LEADERS =
      List.of(StrategyKind.CONSENSUS, SINGLE_LEADER);

  /// What majorities decide when a table takes conditional writes only.
  static final Set<String> DECIDED = Set.of("writeQuorum", "sloppy", "conflict");

  public static final TableOption<Integer> MAX_VALUE_SIZE =
      new TableOption<>(
          "maxValueSize",
          ValueType.size(Limits.VALUE_SIZE_MAX),
          "SIZE",
          "1MiB",
          "Maximum size of a value, such as 500 or 64KiB. Larger writes are rejected.",
          List.of());

  public static final TableOption<Duration> CHANGES =
      new TableOption<>(
          "changes",
          ValueType.TIME,
          "TIME",
          "never",
          "Retention period of the change feed, which consumers such as `gamut watch` read:"
              + " 12h, 7d or never. By default, it has old and new values.",
          List.of());

  /// The site in which the table's leaders are whenever possible; null if it has none.
  public static final TableOption<String> HOME =
      new TableOption<>(
          "home",
          ValueType.text(TableOptions::requireSite),
          "SITE",
          "none",
          "The home site, or none. The table's leaders, and those of its global indexes, are in"
              + " this site whenever it is available.",
          HAVING_LEADERS);

  /// How leaders confirm linearizable reads: `lease`, or null for a round trip to a majority.
  public static final TableOption<String> READS =
      new TableOption<>(
          "reads",
          ValueType.TEXT,
          "quorum|lease",
          "quorum",
          "How a leader serves linearizable reads. quorum: after a round trip to a majority."
              + " lease: without a round trip; each node's clock rate must be accurate to 10%,"
              + " and a failover takes up to 1.5 s longer.",
          HAVING_LEADERS);

  /// The values that the change feed stores: `new`, or null for the old and the new value.
  public static final TableOption<String> CHANGE_VALUES =
      new TableOption<>(
          "changeValues",
          ValueType.TEXT,
          "old-and-new|new",
          "old-and-new",
          "The values that the change feed stores with each write. Omitting the old value makes"
              + " writes faster.",
          List.of());

  /// In the order in which they are given to a table: what limits others comes first.
  public static final List<TableOption<?>> ALL =
      List.of(
          new TableOption<>(
              "strategy",
              ValueType.TEXT,
              "consensus|single-leader|multi-leader|leaderless|local",
              "consensus",
              "Replication strategy.",
              List.of(),
              false,
              spec -> Text.label(spec.strategy()),
              (spec, said) -> TableSpec.of(spec.name(), StrategyKind.labelled(said))),
          new TableOption<>(
              "partitionBy",
              ValueType.TEXT,
              "hash|range",
              "hash",
              "Partitioning scheme: by the hash of the key, or by key range.",
              List.of(),
              false,
              spec -> Text.label(spec.partitionBy()),
              (spec, said) -> said.equals("range") ? spec.byRange() : spec),
          new TableOption<>(
              "partitions",
              ValueType.count(Limits.PARTITION_COUNT_MAX),
              "N",
              "8, or the number of split points plus one",
              "Number of partitions.",
              List.of(),
              false,
              spec -> given(spec.partitionCount()),
              TableSpec::withPartitions),
          new TableOption<>(
              "splitAt",
              ValueType.KEYS,
              "KEY,KEY",
              "none",
              "Split points of a range-partitioned table, in ascending order.",
              List.of(),
              false,
              spec -> spec.splitAt().isEmpty() ? null : spec.splitAt(),
              TableSpec::dividedAt),
          new TableOption<>(
              "replicas",
              ValueType.count(Limits.REPLICA_COUNT_MAX),
              "N",
              "3, or the number of nodes if fewer; 1 for local",
              "Number of replicas of each partition (per site for a multi-leader table).",
              List.of(),
              true,
              spec -> given(spec.replicaCount()),
              TableSpec::withReplicas),
          new TableOption<>(
              "readQuorum",
              ValueType.count(Limits.REPLICA_COUNT_MAX),
              "R",
              "a majority",
              "Number of replicas that must respond to a read.",
              HAVING_QUORUMS,
              true,
              spec -> given(spec.quorums().read()),
              (spec, read) -> spec.with(spec.quorums().with(read, spec.quorums().write()))),
          new TableOption<>(
              "writeQuorum",
              ValueType.count(Limits.REPLICA_COUNT_MAX),
              "W",
              "a majority",
              "Number of replicas that must store a write durably.",
              HAVING_QUORUMS,
              true,
              spec -> given(spec.quorums().write()),
              (spec, write) -> spec.with(spec.quorums().with(spec.quorums().read(), write))),
          new TableOption<>(
              "sloppy",
              ValueType.SWITCH,
              "",
              "",
              "Use sloppy quorums: other nodes accept writes for unreachable replicas, so"
                  + " reads and writes remain available during a network partition. Reads are"
                  + " then eventually consistent.",
              List.of(LEADERLESS),
              false,
              spec -> spec.quorums().sloppy(),
              (spec, isOn) -> isOn ? spec.with(spec.quorums().orSloppy()) : spec),
          new TableOption<>(
              "conflict",
              ValueType.TEXT,
              "siblings|last-writer-wins|add-wins|counter",
              "siblings",
              "How concurrent writes are resolved. siblings: all values are retained until"
                  + " a write with the context of a read replaces them. last-writer-wins: the"
                  + " value with the latest timestamp wins. add-wins: like last-writer-wins, but"
                  + " a delete removes only the values that its caller has seen, as sets require."
                  + " counter: items are numbers that support only addition, and every addition"
                  + " counts.",
              HAVING_QUORUMS,
              false,
              spec -> Text.label(spec.quorums().conflict()),
              (spec, said) ->
                  spec.with(spec.quorums().with(ConflictPolicy.valueOf(constant(said))))),
          new TableOption<>(
              CONDITIONAL_ONLY,
              ValueType.SWITCH,
              "",
              "",
              "Reject unconditional writes. A majority then decides every write, and reads"
                  + " are linearizable by default.",
              List.of(LEADERLESS),
              false,
              spec -> spec.quorums().conditionalOnly(),
              (spec, isOn) -> isOn ? spec.with(spec.quorums().onlyConditional()) : spec),
          new TableOption<>(
              "acknowledge",
              ValueType.TEXT,
              "async|semi-sync|sync",
              "semi-sync",
              "When a write is acknowledged. async: once it is durable on the leader; a"
                  + " failover can lose the latest writes, and reports each lost write."
                  + " semi-sync: once the sync replicas also have it; a failover loses no writes."
                  + " sync: once all replicas have it.",
              List.of(SINGLE_LEADER),
              true,
              spec -> Text.label(spec.acknowledgement().mode()),
              (spec, said) ->
                  spec.with(spec.acknowledgement().with(Acknowledgement.Mode.parse(said)))),
          new TableOption<>(
              "syncReplicas",
              ValueType.count(Limits.REPLICA_COUNT_MAX - 1),
              "K",
              "half",
              "With semi-sync, the number of followers that must have a write: from half of"
                  + " the replicas, rounded down, to all followers.",
              List.of(SINGLE_LEADER),
              true,
              spec -> given(spec.acknowledgement().syncReplicas()),
              (spec, count) -> spec.with(spec.acknowledgement().with(count))),
          new TableOption<>(
              "whenTooFew",
              ValueType.TEXT,
              "reject|continue",
              "reject",
              "How writes are handled when too few replicas are reachable to acknowledge"
                  + " them. reject: they fail. continue: a majority is sufficient, and"
                  + " receipts list the replicas that have the write.",
              List.of(SINGLE_LEADER),
              true,
              spec -> spec.acknowledgement().whenTooFew(),
              (spec, said) ->
                  spec.with(spec.acknowledgement().goingOn(Acknowledgement.goesOn(said)))),
          new TableOption<>(
              "ttl",
              ValueType.TIME,
              "TIME",
              "never",
              "Default time to live (TTL) of items, unless a write sets its own: 90s, 30m,"
                  + " 12h, 7d or never.",
              List.of(),
              true,
              spec -> spec.ttlMillis() == 0 ? null : Duration.ofMillis(spec.ttlMillis()),
              TableSpec::withTtl),
          new TableOption<>(
              "whenOverloaded",
              ValueType.text(Degradation::parse),
              "WHAT",
              "none",
              "How the table degrades while its nodes are overloaded: a comma-separated"
                  + " list of level=eventual, scans=off and flag=NAME, or none.",
              List.of(),
              true,
              spec -> unless(Degradation.NONE, spec.settings().whenOverloaded()),
              (spec, said) -> spec.with(Degradation.parse(said))),
          new TableOption<>(
              "defaultLevel",
              ValueType.text(Level::parse),
              "LEVEL",
              "table",
              "Default consistency level of reads, as in `gamut get --level`; table selects"
                  + " the strategy's default.",
              List.of(),
              true,
              spec -> unless(Level.OF_TABLE, spec.settings().defaultLevel()),
              (spec, said) -> spec.with(Level.parse(said))),
          MAX_VALUE_SIZE,
          CHANGES,
          CHANGE_VALUES,
          HOME,
          READS);

  private TableOptions() {}

  /// A table with these options, by their names; what is not said is left open. A switch that is
  /// off says nothing.
  ///
  /// @throws IllegalArgumentException for what cannot be, with what can
  public static TableSpec create(String name, Map<String, ?> said) {
    Map<String, Object> given = new LinkedHashMap<>(said);
    given.values().removeIf(value -> value.equals(false));
    Invariant.require(
        !given.containsKey(CONDITIONAL_ONLY)
            || given.keySet().stream().noneMatch(DECIDED::contains),
        "a conditional-only table does not take a write quorum, sloppy quorums or a"
            + " conflict policy: a majority decides each write in order%s",
        "");
    return set(TableSpec.consensus(name), given);
  }

  /// A table with these options besides those that it has.
  static TableSpec set(TableSpec spec, Map<String, ?> said) {
    said.keySet().forEach(TableOptions::named);
    TableSpec changed = spec;
    for (TableOption<?> option : ALL) {
      Object value = said.get(option.name());
      changed = value == null ? changed : option.set(changed, value);
    }
    return changed;
  }

  /// Whether this release has it.
  public static boolean isKnown(String name) {
    return ALL.stream().anyMatch(option -> option.name().equals(name));
  }

  /// @throws IllegalArgumentException when there is none
  public static TableOption<?> named(String name) {
    for (TableOption<?> option : ALL) {
      if (option.name().equals(name)) {
        return option;
      }
    }
    throw new IllegalArgumentException("unknown table option '" + name + "'");
  }

  /// What a table has, in the values of JSON: numbers, true and false, texts; and keys as bytes.
  /// What is as usual may be left out.
  public static Map<String, Object> fields(TableSpec spec) {
    Map<String, Object> fields = new LinkedHashMap<>();
    for (TableOption<?> option : ALL) {
      Object value = option.of(spec);
      if (value != null) {
        fields.put(option.shownName(), TableOption.shown(value));
      }
    }
    return fields;
  }

  private static String requireSite(String name) {
    Invariant.require(!name.isBlank(), "'%s' is not a site; specify none to remove it", name);
    return name;
  }

  private static String constant(String label) {
    return Text.asciiUpperCase(label).replace('-', '_');
  }

  private static @Nullable Integer given(int count) {
    return count == 0 ? null : (Integer) count;
  }

  private static @Nullable String unless(Object usual, Object value) {
    return value.equals(usual) ? null : value.toString();
  }
}
