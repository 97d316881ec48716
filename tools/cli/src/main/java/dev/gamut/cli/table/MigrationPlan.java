package dev.gamut.cli.table;

import dev.gamut.admin.MigrationBehaviorChange;
import dev.gamut.admin.MigrationView;
import dev.gamut.admin.PartitionView;
import dev.gamut.admin.TableText;
import dev.gamut.base.Bytes;
import dev.gamut.base.NodeId;
import dev.gamut.base.Text;
import dev.gamut.cli.CommandException;
import dev.gamut.cli.NodeReleases;
import dev.gamut.client.core.Reply;
import dev.gamut.model.Catalog;
import dev.gamut.model.ItemConversion;
import dev.gamut.model.Key;
import dev.gamut.model.Table;
import dev.gamut.model.TableSpec;
import dev.gamut.wire.KeyLoad;
import dev.gamut.wire.LoadBasedSplit;
import dev.gamut.wire.NodeStatus;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// The target of an online migration, and what the user must know before it starts.
///
/// @param unreported former leaders that may hold acknowledged writes
/// @param leftOver keys with values that the target table cannot store
/// @param firstLeftOver one of them; null for none
record MigrationPlan(
    TableSpec wanted,
    List<MigrationBehaviorChange> differences,
    MigrationBehaviorChange.DiskNeed disk,
    List<NodeId> unreported,
    long leftOver,
    @Nullable Key firstLeftOver) {

  /// Requests a second from which on a table is divided by its load.
  private static final long LOAD_MIN = 100;

  /// @param asked perhaps a range table whose partitions are not said yet: then they get about the
  ///   same load each, or without one about as many items
  static MigrationPlan of(MigrationRun run, Catalog catalog, Table table, TableSpec asked)
      throws InterruptedException {
    List<Reply.MemberStatus> members = run.members();
    NodeReleases.requireSupported(members);
    List<NodeStatus> nodes =
        members.stream().map(Reply.MemberStatus::status).filter(Objects::nonNull).toList();
    ItemConversion conversion = new ItemConversion(table.spec(), asked);
    List<Bytes> cuts =
        asked.isCutLater() ? byLoad(table, nodes, asked.partitionCount()) : List.of();
    boolean isByItems = asked.isCutLater() && cuts.isEmpty();
    TableSurvey survey = isByItems || conversion.mayLeaveOver() ? run.survey(conversion) : null;
    if (asked.isCutLater()) {
      cuts = isByItems && survey != null ? survey.cuts(asked.partitionCount()) : cuts;
      run.tell("each partition gets " + (isByItems ? "the same number of items" : "the same load"));
      if (cuts.size() + 1 < asked.partitionCount()) {
        run.tell(
            "there are only enough keys for "
                + Text.count(cuts.size() + 1L, "partition")
                + "; use --split-at to create more");
      }
    }
    TableSpec wanted = asked.isCutLater() ? asked.cutAt(cuts) : asked;
    return new MigrationPlan(
        wanted,
        MigrationBehaviorChange.of(table, wanted, nodes),
        MigrationBehaviorChange.DiskNeed.of(table, wanted, catalog, nodes),
        PartitionView.unreportedLeaders(table, members),
        survey == null ? 0 : survey.leftOver(),
        survey == null ? null : survey.firstLeftOver());
  }

  /// None where the nodes have seen too few keys.
  private static List<Bytes> byLoad(Table table, List<NodeStatus> nodes, int count) {
    List<KeyLoad> loads = KeyLoad.of(nodes, table);
    long perSecond = loads.stream().mapToLong(KeyLoad::perSecond).sum();
    List<Bytes> cuts = perSecond >= LOAD_MIN ? LoadBasedSplit.cuts(loads, count) : List.of();
    return cuts.size() == count - 1 ? cuts : List.of();
  }

  /// For people, a line each.
  List<String> lines() {
    List<String> lines = new ArrayList<>();
    differences.forEach(each -> lines.add("after the migration, " + each.toText()));
    lines.add(
        "the migration needs about " + Text.size(disk.bytes()) + " of disk space across all nodes");
    lines.addAll(disk.shortage());
    if (!unreported.isEmpty()) {
      lines.add(MigrationView.unreportedText(unreported));
    }
    if (leftOver > 0) {
      lines.add(leftOverText() + ", such as '" + Text.visible(String.valueOf(firstLeftOver)) + "'");
    }
    return lines;
  }

  private String leftOverText() {
    return MigrationBehaviorChange.leftOver(leftOver, wanted);
  }

  Map<String, Object> toMap() {
    Map<String, Object> fields = TableText.fields(wanted);
    fields.put("differences", differences.stream().map(MigrationBehaviorChange::toMap).toList());
    fields.put("copyBytes", disk.bytes());
    fields.put("leftOver", leftOver);
    fields.put("unreported", unreported.stream().map(NodeId::toString).toList());
    return fields;
  }

  /// Refuses what would lose values, or make callers fail.
  ///
  /// @param takesLatest whether values may be left over
  /// @param isForced whether callers may fail, and disks become full
  void check(boolean takesLatest, boolean isForced) {
    String stays = "table " + wanted.name() + " was not altered: ";
    if (leftOver > ItemConversion.LEFT_OVER_COUNT_MAX) {
      throw CommandException.refused(
          stays + leftOverText(),
          Text.format(
              "Overwrite these values until at most %,d such keys remain.",
              ItemConversion.LEFT_OVER_COUNT_MAX));
    }
    if (leftOver > 0 && !takesLatest) {
      throw CommandException.refused(
          stays + leftOverText(),
          Text.format(
              "Overwrite these values, or add --siblings latest to move the values that the table"
                  + " cannot store to the table %s-siblings.",
              wanted.name()));
    }
    if (!unreported.isEmpty() && !isForced) {
      throw CommandException.refused(
          stays + MigrationView.unreportedText(unreported),
          Text.format(
              "Start %s first, or add --force: `gamut losses %s` then lists those writes if it"
                  + " returns within 30 days.",
              unreported.getFirst(), wanted.name()));
    }
    List<String> inTheWay = new ArrayList<>(disk.shortage());
    differences.stream()
        .filter(MigrationBehaviorChange::isInTheWay)
        .forEach(each -> inTheWay.add(each.toText()));
    if (!inTheWay.isEmpty() && !isForced) {
      throw CommandException.refused(
          stays + String.join("; ", inTheWay),
          "Resolve this first, or add --force to migrate anyway.");
    }
  }
}
