package dev.gamut.commands.bench;

import static dev.gamut.cli.CommandException.requireKnown;

import dev.gamut.bench.OperationType;
import dev.gamut.cli.CommandException;
import dev.gamut.model.Acknowledgement;
import dev.gamut.model.TableOptions;
import dev.gamut.model.TableSpec;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import picocli.CommandLine.Option;

/// The options that describe Gamut's table. Each combination of their values is a variant, which
/// has its own tables and its own rows in the report.
final class GamutVariants {
  private static final String QUORUM = "quorum";
  private static final String LEASE = "lease";
  private static final String OLD_AND_NEW = "old-and-new";

  @Option(
      names = "--table",
      paramLabel = "plain|change-feed|async|consensus",
      description =
          "Gamut's table: the one that matches the other system, the same with a change feed, an"
              + " async single-leader table, or a consensus table. Default: plain.")
  private String table = "plain";

  @Option(
      names = "--partitions",
      paramLabel = "N",
      split = ",",
      description =
          "Partitions of Gamut's table. Several counts are measured in alternating rounds on one"
              + " cluster, and the baseline has the first. Default: "
              + TableSpec.PARTITIONS
              + ", as for any new table.")
  private List<Integer> partitions = List.of(TableSpec.PARTITIONS);

  @Option(
      names = "--reads",
      paramLabel = "quorum|lease",
      split = ",",
      description =
          "How the table's leaders serve linearizable reads. With both values, the table with"
              + " leases runs only get. Default: quorum.")
  private List<String> reads = List.of(QUORUM);

  @Option(
      names = "--change-values",
      paramLabel = "old-and-new|new",
      split = ",",
      description =
          "The values that --table change-feed stores. Both can be given. Default: old-and-new.")
  private List<String> changeValues = List.of(OLD_AND_NEW);

  /// One configuration of Gamut's tables.
  ///
  /// @param suffix distinguishes its tables and rows; empty if it is the only variant
  /// @param tables returns the specification of the table with a name
  /// @param works the workloads in which it is measured
  record Variant(String suffix, Function<String, TableSpec> tables, List<OperationType> works) {}

  /// Rejects unknown values, and options that do not apply to the table.
  void validate(ComparedSystem rival) {
    requireKnown("--table", table, List.of("plain", "change-feed", "async", "consensus"));
    reads.forEach(value -> requireKnown("--reads", value, List.of(QUORUM, LEASE)));
    changeValues.forEach(
        value -> requireKnown("--change-values", value, List.of(OLD_AND_NEW, "new")));
    if (partitions.stream().anyMatch(count -> count < 1)) {
      throw CommandException.usage("--partitions must be at least 1", "Omit it for the default.");
    }
    if (changeValues.contains("new") && !table.equals("change-feed")) {
      throw CommandException.usage(
          "--change-values applies only to a table with a change feed", "Add --table change-feed.");
    }
    try {
      for (Variant variant : of(rival, List.of(OperationType.GET))) {
        var _ = variant.tables().apply(GamutSystem.TABLE);
      }
    } catch (IllegalArgumentException invalid) {
      throw CommandException.usage(
          String.valueOf(invalid.getMessage()), "See `gamut lab bench peers --help`.");
    }
  }

  boolean areSeveral() {
    return varies(partitions) || varies(reads) || varies(changeValues);
  }

  boolean isAsync() {
    return table.equals("async");
  }

  /// Returns the only variant of the baseline cluster.
  Variant baseline(List<OperationType> works) {
    return new Variant(
        "", name -> ComparedSystem.BASELINE.table(name, partitions.getFirst()), works);
  }

  /// Returns the variants that take part in at least one of the workloads.
  List<Variant> of(ComparedSystem rival, List<OperationType> works) {
    List<Variant> variants = new ArrayList<>();
    for (int count : partitions.stream().distinct().toList()) {
      for (String values : changeValues.stream().distinct().toList()) {
        for (String read : reads.stream().distinct().toList()) {
          boolean onlyReads = varies(reads) && read.equals(LEASE);
          String suffix =
              (varies(partitions) ? "-" + count + "p" : "")
                  + (varies(changeValues) ? "-" + values : "")
                  + (onlyReads ? "-lease" : "");
          List<OperationType> own =
              works.stream().filter(work -> !onlyReads || work == OperationType.GET).toList();
          if (!own.isEmpty()) {
            variants.add(new Variant(suffix, name -> spec(rival, name, count, read, values), own));
          }
        }
      }
    }
    return variants;
  }

  private static boolean varies(List<?> values) {
    return values.stream().distinct().count() > 1;
  }

  private TableSpec spec(ComparedSystem rival, String name, int count, String read, String values) {
    TableSpec spec =
        switch (table) {
          case "change-feed" ->
              TableOptions.CHANGE_VALUES.set(
                  rival.table(name, count).withChanges(Duration.ofDays(1)), values);
          case "async" -> ComparedSystem.singleLeader(name, count, Acknowledgement.ASYNC);
          case "consensus" -> ComparedSystem.ETCD.table(name, count);
          default -> rival.table(name, count);
        };
    return read.equals(LEASE) ? TableOptions.READS.set(spec, read) : spec;
  }
}
