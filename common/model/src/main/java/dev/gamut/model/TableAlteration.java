package dev.gamut.model;

import dev.gamut.base.ByteReader;
import dev.gamut.base.ByteWriter;
import dev.gamut.base.Invariant;
import dev.gamut.base.MalformedException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;

/// What is changed of a table while it is in use, without moving or rewriting its items. Immutable.
///
/// @param options by their names, as [TableOption#parse] reads them
public record TableAlteration(SortedMap<String, String> options) {
  /// Where partitions begin follows from these together.
  private static final Set<String> DIVIDING = Set.of("partitionBy", "partitions", "splitAt");

  /// Options that count replicas. With other replicas a copy gets the usual ones: R and W of 2 are
  /// no majorities of five.
  private static final Set<String> OF_REPLICAS =
      Set.of("readQuorum", "writeQuorum", "syncReplicas");

  private static final String BY_COPY =
      "use `gamut table alter`, or Table.convert in Java, to migrate the table online";

  public TableAlteration {
    options = Collections.unmodifiableSortedMap(new TreeMap<>(options));
  }

  /// Reads what people and programs say.
  ///
  /// @throws IllegalArgumentException for an option that there is not, or that cannot be so
  public static TableAlteration parse(Map<String, ?> said) {
    SortedMap<String, String> options = new TreeMap<>();
    said.forEach(
        (name, value) ->
            options.put(name, TableOption.text(TableOptions.named(name).parse(value))));
    return new TableAlteration(options);
  }

  /// What makes one table another one.
  public static TableAlteration between(TableSpec from, TableSpec to) {
    Invariant.require(from.name().equals(to.name()), "table %s cannot be renamed", from.name());
    SortedMap<String, String> options = new TreeMap<>();
    for (TableOption<?> option : TableOptions.ALL) {
      Object value = option.of(to);
      boolean isLeftOut = value == null && !canBeTakenBack(option, to);
      if (!Objects.equals(value, option.of(from)) && !isLeftOut) {
        options.put(option.name(), value == null ? option.usual() : TableOption.text(value));
      }
    }
    return new TableAlteration(options);
  }

  /// Whether a table can have an option and be without it. What another strategy or another order
  /// of keys has no use for goes by itself.
  private static boolean canBeTakenBack(TableOption<?> option, TableSpec of) {
    return option.isAlterable() && option.isFor(of.strategy()) && option.canBeTakenBack();
  }

  /// What makes a table as a program wants it. What that leaves open is right as it is; so is the
  /// number of partitions of a range table that is divided by its first writer.
  public static TableAlteration towards(TableSpec wanted, TableSpec found) {
    SortedMap<String, String> options = new TreeMap<>(between(found, wanted).options);
    options.keySet().removeIf(name -> TableOptions.named(name).of(wanted) == null);
    // A switch that is off is as good as one that the other strategy does not have.
    options
        .entrySet()
        .removeIf(
            option ->
                option.getValue().equals("false")
                    && TableOptions.named(option.getKey()).of(found) == null);
    if (wanted.isCutLater()) {
      options.remove("partitions");
    }
    if (TableCopy.wasConverted(found)) {
      // Whoever runs the cluster has chosen another strategy or division since.
      options
          .keySet()
          .removeIf(
              name -> {
                TableOption<?> option = TableOptions.named(name);
                return !option.isAlterable() || !option.isFor(found.strategy());
              });
    }
    return new TableAlteration(options);
  }

  /// Whether it takes a copy of the table: the items would lie elsewhere, or be kept in another
  /// way.
  ///
  /// @throws IllegalArgumentException when a table cannot be so
  public boolean needsCopy(TableSpec spec) {
    if (options.keySet().stream().anyMatch(name -> !TableOptions.named(name).isAlterable())) {
      return true;
    }
    TableSpec changed = TableOptions.set(forAcknowledgement(spec), options);
    boolean isResized = changed.replicaCount() != spec.replicaCount();
    return changed.acknowledgement().canLose() != spec.acknowledgement().canLose()
        || (isResized && !spec.strategy().canBeResized());
  }

  /// What a copy of a table is to be, for a cluster of these nodes. Options that only the present
  /// strategy has are left out; those that neither of them limits stay.
  ///
  /// @throws IllegalArgumentException when there can be no such table, with the reason
  public TableSpec ofCopy(TableSpec spec, Collection<Member> members) {
    String said = options.get("strategy");
    StrategyKind strategy = said == null ? spec.strategy() : StrategyKind.labelled(said);
    Map<String, Object> wanted = new LinkedHashMap<>();
    for (TableOption<?> option : TableOptions.ALL) {
      Object value = option.of(spec);
      if (value != null && option.isFor(strategy)) {
        // Keys may have any bytes.
        wanted.put(option.name(), value instanceof List ? value : TableOption.text(value));
      }
    }
    if (strategy.isReplicated() != spec.strategy().isReplicated()
        || strategy.isOfSites() != spec.strategy().isOfSites()) {
      wanted.remove("replicas");
    }
    String replicas = options.get("replicas");
    if (!wanted.containsKey("replicas")
        || (replicas != null && !replicas.equals(wanted.get("replicas")))) {
      wanted.keySet().removeAll(OF_REPLICAS);
    }
    if (options.containsKey("acknowledge")) {
      wanted.keySet().removeAll(List.of("syncReplicas", "whenTooFew"));
    }
    if (options.keySet().stream().anyMatch(DIVIDING::contains)) {
      wanted.remove("splitAt");
      if (options.containsKey("splitAt")) {
        wanted.remove("partitions");
      }
    }
    Invariant.require(
        !options.containsKey("splitAt")
            || options.containsKey("partitionBy")
            || spec.partitionBy() == PartitionBy.RANGE,
        "table %s is partitioned by hash: to set split points, add --partition-by range",
        spec.name());
    wanted.put("strategy", strategy.label());
    wanted.putAll(options);
    if ("true".equals(wanted.get(TableOptions.CONDITIONAL_ONLY))) {
      wanted.keySet().removeAll(TableOptions.DECIDED);
    }
    wanted.values().removeIf("false"::equals);
    return TableOptions.create(spec.name(), wanted).forMembers(members);
  }

  /// What is wrong with the value of an option; null when nothing is, or nobody knows it here.
  public @Nullable String fault() {
    try {
      options.forEach(
          (name, value) -> {
            if (TableOptions.isKnown(name)) {
              var unused = TableOptions.named(name).parse(value);
            }
          });
      return null;
    } catch (IllegalArgumentException e) {
      return e.getMessage();
    }
  }

  public boolean isNothing() {
    return options.isEmpty();
  }

  /// A table with these changes.
  ///
  /// @throws IllegalArgumentException when it cannot have them, with the reason
  public TableSpec of(TableSpec spec) {
    List<String> fixed = new ArrayList<>();
    for (String name : options.keySet()) {
      TableOption<?> option = TableOptions.named(name);
      if (!option.isAlterable()) {
        fixed.add(option.words());
      }
    }
    Invariant.require(
        fixed.isEmpty(),
        "table %s cannot change these options in place: %s; " + BY_COPY,
        spec.name(),
        String.join(", ", fixed));
    TableSpec changed = TableOptions.set(forAcknowledgement(spec), options);
    Invariant.require(
        changed.acknowledgement().canLose() == spec.acknowledgement().canLose(),
        "table %s is %s and cannot switch to or from async in place; " + BY_COPY,
        spec.name(),
        spec.acknowledgement().mode().label());
    Invariant.require(
        changed.replicaCount() == spec.replicaCount() || spec.strategy().canBeResized(),
        "table %s is %s and cannot change its number of replicas in place; " + BY_COPY,
        spec.name(),
        spec.strategy().label());
    return changed;
  }

  /// Where the number of replicas changes together with when writes are acknowledged, the old
  /// number of sync replicas limits neither.
  private TableSpec forAcknowledgement(TableSpec spec) {
    boolean hasBoth =
        options.containsKey("replicas")
            && (options.containsKey("acknowledge") || options.containsKey("syncReplicas"));
    return hasBoth ? spec.with(spec.acknowledgement().with(0)) : spec;
  }

  /// Whether a table is so already.
  public boolean isIn(TableSpec spec) {
    try {
      return of(spec).equals(spec);
    } catch (IllegalArgumentException e) {
      return false;
    }
  }

  /// In what a table is not as wanted: `replicas 2 instead of 3`. An option that the table does not
  /// have, and that is wanted as it usually is, is no difference.
  public String differences(TableSpec found) {
    List<String> texts = new ArrayList<>();
    options.forEach(
        (name, wanted) -> {
          TableOption<?> option = TableOptions.named(name);
          Object is = option.of(found);
          String text = is == null ? option.usual() : option.display(TableOption.text(is));
          if (!text.equals(option.display(wanted))) {
            texts.add(option.words() + " " + text + " instead of " + option.display(wanted));
          }
        });
    return String.join(", ", texts);
  }

  /// What `gamut table alter` makes of it.
  public String flags() {
    return texts(
        " ",
        (name, value) ->
            TableOptions.named(name).flag()
                + " "
                + (value.contains(" ") ? "'" + value + "'" : value));
  }

  private String texts(String separator, BiFunction<String, String, String> text) {
    List<String> texts = new ArrayList<>();
    options.forEach(
        (name, value) -> {
          boolean isKnown = TableOptions.isKnown(name);
          texts.add(text.apply(name, isKnown ? TableOptions.named(name).display(value) : value));
        });
    return String.join(separator, texts);
  }

  /// In JSON, as [TableOptions#fields] names them.
  public Map<String, Object> fields() {
    Map<String, Object> fields = new LinkedHashMap<>();
    options.forEach(
        (name, value) -> {
          TableOption<?> option = TableOptions.named(name);
          fields.put(option.shownName(), TableOption.shown(option.parse(value)));
        });
    return fields;
  }

  /// What is stored and sent: `count LEB128 · (name text · value text)…`.
  public void write(ByteWriter out) {
    TableSettings.writeOptions(options, out);
  }

  public static TableAlteration read(ByteReader in) throws MalformedException {
    return new TableAlteration(TableSettings.readOptions(in));
  }

  /// What people read once it is changed: `ttl 1h, write quorum 2`.
  @Override
  public String toString() {
    return texts(", ", (name, value) -> TableOption.words(name) + " " + value);
  }
}
