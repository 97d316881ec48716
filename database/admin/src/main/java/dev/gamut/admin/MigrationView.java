package dev.gamut.admin;

import dev.gamut.base.NodeId;
import dev.gamut.base.Text;
import dev.gamut.client.core.Reply;
import dev.gamut.model.Catalog;
import dev.gamut.model.Cutover;
import dev.gamut.model.ItemConversion;
import dev.gamut.model.Table;
import dev.gamut.model.TableCopy;
import dev.gamut.model.internal.TableState;
import dev.gamut.wire.MigrationRequest;
import dev.gamut.wire.report.NodeReport;
import dev.gamut.wire.report.NodeReport.MigrationProgress;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Shows the progress of an online migration, which `gamut table alter` starts.
///
/// @param figures as whoever copies has noted them
/// @param obstacle what it waits for, and what helps; empty for nothing
public record MigrationView(
    Table table, Table copy, Phase phase, MigrationRequest.Figures figures, String obstacle) {
  /// What happens now.
  public enum Phase {
    /// Nobody has said how far it is yet.
    STARTING,
    COPYING,
    /// The copy has all, and gets what changes until it takes the place.
    FOLLOWING,
    /// Callers wait for a moment.
    SWITCHING
  }

  /// Null for a table that stays as it is.
  public static @Nullable MigrationView of(
      Catalog catalog, Table table, List<Reply.MemberStatus> members) {
    Table copy = catalog.copyOf(table);
    if (copy == null) {
      return null;
    }
    MigrationProgress progress =
        members.stream()
            .map(Reply.MemberStatus::status)
            .filter(Objects::nonNull)
            .map(status -> NodeReport.of(status).migrationProgress(copy.id()))
            .reduce(MigrationProgress.NONE, MigrationProgress::max);
    var figures =
        new MigrationRequest.Figures(
            progress.items(), progress.permille(), progress.leftOverKeys(), progress.secondsLeft());
    String away = away(List.of(table, copy), members);
    if (away.isEmpty()) {
      away = unreported(table, members);
    }
    return new MigrationView(
        table,
        copy,
        phase(away.isEmpty() && TableState.of(table).isCuttingOver(), figures),
        figures,
        away.isEmpty() ? obstacle(table, copy, figures.leftOver()) : away);
  }

  private static Phase phase(boolean isSwitching, MigrationRequest.Figures figures) {
    if (isSwitching) {
      return Phase.SWITCHING;
    }
    if (figures.permille() == 1_000) {
      return Phase.FOLLOWING;
    }
    return figures.permille() + figures.items() == 0 ? Phase.STARTING : Phase.COPYING;
  }

  /// Every replica of a leaderless table takes part, and that of a local one.
  private static String away(List<Table> tables, List<Reply.MemberStatus> members) {
    Set<NodeId> needed = new TreeSet<>();
    tables.stream()
        .filter(each -> !each.spec().strategy().canBeResized())
        .forEach(
            each ->
                each.partitions().forEach(partition -> needed.addAll(partition.participants())));
    String away =
        members.stream()
            .filter(each -> each.status() == null && needed.contains(each.member().id()))
            .map(each -> each.member().id().toString())
            .collect(Collectors.joining(", "));
    return away.isEmpty() ? "" : "waiting for " + away + ": all replicas must take part";
  }

  private static String unreported(Table table, List<Reply.MemberStatus> members) {
    Cutover cutover = TableState.of(table).cutover();
    List<NodeId> nodes = PartitionView.unreportedLeaders(table, members);
    return cutover == null || cutover.acceptsLoss() || nodes.isEmpty()
        ? ""
        : Text.format(
            "the cutover waits because %s: start %s, or run `gamut table alter %s --force`",
            unreportedText(nodes), nodes.size() == 1 ? "it" : "them", table.name());
  }

  /// Describes former leaders that have not reported since a failover.
  public static String unreportedText(List<NodeId> nodes) {
    return nodes.stream().map(NodeId::toString).collect(Collectors.joining(", "))
        + " may hold acknowledged writes that a failover lost and that are not reported yet";
  }

  private static String obstacle(Table table, Table copy, long leftOver) {
    String keys = MigrationBehaviorChange.leftOver(leftOver, copy.spec());
    if (leftOver > ItemConversion.LEFT_OVER_COUNT_MAX) {
      return Text.format(
          "waiting because %s: the limit is %,d", keys, ItemConversion.LEFT_OVER_COUNT_MAX);
    }
    if (leftOver > 0 && !TableState.of(table).takesLatest()) {
      return Text.format(
          "waiting because %s: overwrite them from an application, or run `gamut table"
              + " alter %s --siblings latest`",
          keys, table.name());
    }
    return table.partitions().stream().anyMatch(TableCopy::isChangingReplicas)
        ? "waiting until no replica of the table is being moved or rebuilt"
        : "";
  }

  /// `45 % copied, 120000 items; takes over in about 2m`.
  public String progress() {
    Cutover cutover = TableState.of(table).cutover();
    return hasFailed() && cutover != null ? stage() + "; " + failures(cutover) : stage();
  }

  private boolean hasFailed() {
    Cutover cutover = TableState.of(table).cutover();
    return cutover != null && cutover.failedAttempts() > 0;
  }

  private String failures(Cutover cutover) {
    Cutover.Step step = cutover.failedStep();
    String failed =
        Text.count(cutover.failedAttempts(), "cutover attempt")
            + " failed"
            + (step == Cutover.Step.UNKNOWN ? "" : ", the last while " + step.description());
    String budget =
        Text.format(
            "%s; an attempt may pause requests for %.1f s", failed, cutover.budgetMillis() / 1e3);
    return cutover.budgetMillis() < cutover.limitMillis()
        ? budget
        : Text.format(
            "%s, which is the limit: `gamut table alter %s --max-pause SECONDS` raises it",
            budget, table.name());
  }

  /// Returns the progress without the failed cutover attempts, which are no progress.
  public String stage() {
    String items = Text.count(figures.items(), "item");
    String done =
        switch (phase) {
          case STARTING -> "the migration is starting";
          case COPYING -> Text.format("%d %% copied, %s", figures.permille() / 10, items);
          case FOLLOWING -> items + " copied";
          case SWITCHING -> "cutover in progress: reads and writes are briefly paused";
        };
    String next = obstacle.isEmpty() ? outlook() : obstacle;
    return next.isEmpty() ? done : done + "; " + next;
  }

  private String outlook() {
    long seconds = figures.secondsLeft();
    if (phase == Phase.FOLLOWING) {
      return "the target table is catching up" + (hasFailed() ? "" : " and cutover is imminent");
    }
    return phase == Phase.COPYING && seconds > 0
        ? "cutover in about " + (seconds < 120 ? seconds + " s" : seconds / 60 + " min")
        : "";
  }

  /// `becomes: single-leader, by hash, …: 45 % copied, 120000 items`.
  public String toText() {
    String wanted = TableText.text(copy.spec().named(table.name()));
    return "  becomes" + wanted.substring(table.name().length()) + ": " + progress();
  }

  public Map<String, Object> toMap() {
    Map<String, Object> fields = new LinkedHashMap<>();
    fields.put("strategy", copy.spec().strategy().label());
    fields.put("partitions", copy.partitions().size());
    fields.put("phase", Text.label(phase));
    fields.put("items", figures.items());
    fields.put("percent", figures.permille() / 10);
    fields.put("secondsLeft", figures.secondsLeft());
    fields.put("leftOver", figures.leftOver());
    fields.put("progress", progress());
    Cutover cutover = TableState.of(table).cutover();
    if (cutover != null) {
      fields.put("failedAttempts", cutover.failedAttempts());
      if (hasFailed()) {
        fields.put("lastFailedStep", Text.label(cutover.failedStep()));
      }
      fields.put("pauseBudgetMillis", cutover.budgetMillis());
      fields.put("pauseLimitMillis", cutover.limitMillis());
    }
    return fields;
  }
}
