package dev.gamut.admin;

import dev.gamut.backup.item.ExportedItemFields;
import dev.gamut.base.Bytes;
import dev.gamut.base.Text;
import dev.gamut.model.Acknowledgement;
import dev.gamut.model.Quorums;
import dev.gamut.model.StrategyKind;
import dev.gamut.model.TableOptions;
import dev.gamut.model.TableSpec;
import dev.gamut.model.TimeToLive;
import dev.gamut.model.internal.GuaranteedCopies;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;

/// Describes tables as text and as JSON fields.
public final class TableText {
  private TableText() {}

  /// Text where it is text, Base64 where it is not.
  public static String text(Bytes bytes) {
    return ExportedItemFields.text(bytes);
  }

  public static String text(TableSpec spec) {
    if (spec.isCutLater()) {
      return Text.format(
          "%s: %s, by %s, %s each, split into up to %d partitions by its first import%s",
          spec.name(),
          spec.strategy().label(),
          order(spec),
          replicas(spec),
          spec.partitionCount(),
          leadership(spec) + expiry(spec));
    }
    return Text.format(
        "%s: %s, by %s, %s x %s%s%s",
        spec.name(),
        spec.strategy().label(),
        order(spec),
        Text.count(spec.partitionCount(), "partition"),
        replicas(spec),
        quorums(spec),
        leadership(spec) + expiry(spec));
  }

  private static String replicas(TableSpec spec) {
    return Text.count(spec.replicaCount(), "replica")
        + (spec.strategy().isOfSites() ? " per site" : "");
  }

  private static String expiry(TableSpec spec) {
    return spec.ttlMillis() == 0 ? "" : ", items expire after " + TimeToLive.text(spec.ttlMillis());
  }

  private static String leadership(TableSpec spec) {
    String home = TableOptions.HOME.of(spec);
    return (home == null ? "" : ", home " + home)
        + (TableOptions.READS.of(spec) == null ? "" : ", lease reads");
  }

  /// What fits on a narrow terminal.
  public static String shortText(TableSpec spec) {
    String quorums =
        spec.strategy().hasQuorums() && !spec.quorums().conditionalOnly()
            ? Text.format(
                ", R=%d W=%d%s", spec.quorums().read(), spec.quorums().write(), formerWrite(spec))
            : spec.strategy() == StrategyKind.SINGLE_LEADER
                ? ", " + spec.acknowledgement().mode().label()
                : "";
    return spec.isCutLater()
        ? Text.format("%s: %s, not split yet", spec.name(), spec.strategy().label())
        : Text.format(
            "%s: %s, %s x %s%s",
            spec.name(),
            spec.strategy().label(),
            Text.count(spec.partitionCount(), "partition"),
            replicas(spec),
            quorums + leadership(spec));
  }

  /// What the quorums of a leaderless table come to, in the words of the field.
  private static String quorums(TableSpec spec) {
    if (!spec.strategy().hasQuorums()) {
      return spec.strategy() == StrategyKind.SINGLE_LEADER ? acknowledgement(spec) : "";
    }
    Quorums quorums = spec.quorums();
    if (quorums.conditionalOnly()) {
      return ", conditional writes only: reads are linearizable";
    }
    return Text.format(
        ", R=%d W=%d%s%s, %s: reads are %s",
        quorums.read(),
        quorums.write(),
        formerWrite(spec),
        quorums.sloppy() ? " sloppy" : "",
        quorums.conflict().label(),
        levelOf(spec));
  }

  /// Returns the suffix for a lowered W that may not apply yet, or an empty string.
  public static String formerWrite(TableSpec spec) {
    int former = GuaranteedCopies.assumedByReads(spec);
    return former > spec.quorums().write()
        ? Text.format(" (%d until %d replicas confirm the lower W)", former, former)
        : "";
  }

  private static String acknowledgement(TableSpec spec) {
    Acknowledgement chosen = spec.acknowledgement();
    if (chosen.canLose()) {
      return ", async: writes wait only for the leader";
    }
    return Text.format(
        ", %s: writes wait for %d of them%s",
        chosen.mode().label(),
        chosen.copies(spec.replicaCount()),
        chosen.goesOn() ? ", or for a majority when fewer are reachable" : "");
  }

  static String levelOf(TableSpec spec) {
    if (spec.quorums().conditionalOnly()) {
      return "linearizable";
    }
    return spec.quorums().isRegular(spec.quorums().read(), spec.replicaCount())
        ? "regular"
        : "eventual";
  }

  /// As HTTP names them; `table` is what the name was called at first.
  public static Map<String, Object> fields(TableSpec spec) {
    Map<String, Object> fields = new LinkedHashMap<>();
    fields.put("name", spec.name());
    fields.put("table", spec.name());
    fields.putAll(TableOptions.fields(spec));
    if (spec.isCutLater()) {
      fields.put("partitions", 0);
      fields.put("partitionsLater", spec.partitionCount());
    }
    if (spec.strategy().hasQuorums()) {
      fields.put("reads", levelOf(spec));
    }
    fields.put("splitAt", spec.splitAt().stream().map(TableText::text).toList());
    return fields;
  }

  private static String order(TableSpec spec) {
    return spec.partitionBy().name().toLowerCase(Locale.ROOT);
  }
}
