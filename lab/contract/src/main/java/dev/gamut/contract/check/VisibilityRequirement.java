package dev.gamut.contract.check;

import dev.gamut.contract.driver.Request;
import dev.gamut.contract.history.ContractEnvironment;
import dev.gamut.contract.history.ContractExchange;
import dev.gamut.contract.history.ContractTableSettings;
import java.util.List;
import java.util.function.Function;

/// What the level of an access requires of its view.
///
/// @param horizon the view contains the writes that were acknowledged before this time
/// @param reason the guarantee that sets the horizon
/// @param scope the writes to which the horizon applies
/// @param isFinal whether what the access observed counts as acknowledged afterward
record VisibilityRequirement(
    long horizon,
    Guarantee reason,
    Scope scope,
    boolean seesSession,
    boolean isCausal,
    boolean isFinal) {
  enum Scope {
    ALL,
    SAME_SITE,
    CONDITIONAL
  }

  private static final long NONE = -ContractEnvironment.NEVER;

  static boolean isStrong(String level) {
    return level.equals("regular") || level.equals("causal") || isFinal(level);
  }

  private static boolean isFinal(String level) {
    return level.equals("atomic") || level.equals("linearizable");
  }

  static VisibilityRequirement of(ContractAccess access, TableSettingsTimeline timeline) {
    VisibilityRequirement full =
        access.kind == ContractAccess.Kind.READ
            ? ofRead(access, timeline)
            : ofWrite(access, timeline);
    // To nodes that are exempt from a lower W (23), later writes are below the table's quorum (4).
    long horizon =
        timeline
            .forcedWithout(access.call, Request.Verb.ALTER)
            .filter(alter -> lowersWriteQuorum(alter, timeline))
            .mapToLong(ContractExchange::start)
            .reduce(full.horizon, Math::min);
    return new VisibilityRequirement(
        horizon, full.reason, full.scope, full.seesSession, full.isCausal, full.isFinal);
  }

  private static boolean lowersWriteQuorum(ContractExchange alter, TableSettingsTimeline timeline) {
    String quorum = alter.option("writeQuorum");
    return !quorum.isEmpty()
        && timeline.mayBe(alter, each -> Integer.parseInt(quorum) < each.writeQuorum());
  }

  private static VisibilityRequirement ofRead(ContractAccess read, TableSettingsTimeline timeline) {
    if (read.call.readsEverySite()) {
      return new VisibilityRequirement(
          read.start, Guarantee.STRONG_READS, Scope.ALL, false, false, false);
    }
    List<String> levels = timeline.levels(read.call);
    String delivered = read.receiptLevel();
    boolean seesSession = !levels.contains("eventual");
    if (levels.stream().anyMatch(level -> level.startsWith(delivered))) {
      levels = levels.stream().filter(level -> level.startsWith(delivered)).toList();
      seesSession = !levels.contains("eventual");
    } else if (timeline.mayBe(read.call, ContractTableSettings::isSloppy)
        && delivered.equals("eventual")
        && levels.contains("linearizable")) {
      return new VisibilityRequirement(
          read.start, Guarantee.STRONG_READS, Scope.CONDITIONAL, seesSession, false, false);
    }
    long horizon =
        isStrong(delivered)
            ? read.start
            : levels.stream().mapToLong(level -> horizon(level, read.start)).min().orElseThrow();
    // Guarantee 3 limits only `linearizable` on a sloppy table. Any other level holds in full.
    boolean isLimited = delivered.equals("linearizable") || levels.contains("linearizable");
    List<ContractTableSettings> settings =
        timeline.settings(read).stream().filter(each -> isLimited || !each.isSloppy()).toList();
    boolean isFinal =
        (isFinal(delivered) || levels.stream().allMatch(VisibilityRequirement::isFinal))
            && !read.call.reads(Request.Path.FEED);
    return new VisibilityRequirement(
        horizon,
        horizon == read.start ? Guarantee.STRONG_READS : Guarantee.BOUNDED_STALENESS,
        scope(settings),
        seesSession,
        levels.equals(List.of("causal")),
        isFinal && settings.stream().noneMatch(ContractTableSettings::isSloppy));
  }

  /// Bounds are in milliseconds.
  private static long horizon(String level, long start) {
    if (level.startsWith("bounded=")) {
      return start - 1_000_000 * Long.parseLong(level.replaceAll("\\D", ""));
    }
    return isStrong(level) ? start : NONE;
  }

  private static VisibilityRequirement ofWrite(
      ContractAccess write, TableSettingsTimeline timeline) {
    if (write.kind == ContractAccess.Kind.DROP) {
      return new VisibilityRequirement(
          write.start, Guarantee.NAMES, Scope.ALL, false, false, false);
    }
    if (timeline.settings(write).stream().allMatch(each -> each.policy().equals("ordered"))) {
      return new VisibilityRequirement(
          write.start, Guarantee.LINEARIZABILITY, Scope.ALL, true, false, true);
    }
    boolean hasFault =
        write.attempts.stream().anyMatch(call -> !timeline.environment.affecting(call).isEmpty());
    // Trade-off 10: during a fault, a write proceeds without the replicas that only its view needs.
    boolean isDegraded = hasFault && !isStrong(write.receiptLevel());
    List<ContractTableSettings> settings = timeline.settings(write.start, write.call.end());
    Scope scope = scope(settings);
    if (write.isConditional()) {
      // Trade-off 3: it also proceeds without an unreachable past of its session.
      boolean seesSession = !isDegraded;
      isDegraded &=
          write.isBelowQuorum || mayNeedMore(timeline, write, ContractTableSettings::majority);
      return new VisibilityRequirement(
          write.start,
          Guarantee.CONDITIONS,
          isDegraded ? Scope.CONDITIONAL : scope,
          seesSession,
          false,
          false);
    }
    // Trade-off 2: a client that fails over has the view of the site that applied its write.
    boolean mayHaveLeftSite = scope == Scope.SAME_SITE && write.receiptLevel().equals("eventual");
    isDegraded &=
        write.isBelowQuorum
            || mayHaveLeftSite
            || mayNeedMore(timeline, write, ContractTableSettings::writeQuorum);
    boolean isStrong =
        write.kind == ContractAccess.Kind.DELETE
            && !isDegraded
            && settings.stream().allMatch(each -> isStrong(each.strategyLevel()));
    // Trade-off 3: the sum of an increment can omit an unreachable past.
    boolean seesSession =
        write.kind != ContractAccess.Kind.INCREMENT
            || !hasFault
            || (write.attempts.size() == 1
                && TableSettingsTimeline.isServedByEntryNode(write.call)
                && timeline.reachesPast(write.call, timeline.environment.affecting(write.call)));
    return new VisibilityRequirement(
        isStrong ? write.start : NONE,
        Guarantee.WRITES_HAVE_VIEWS,
        scope,
        seesSession,
        false,
        false);
  }

  /// Returns whether seeing every earlier write can take more replicas than this write needs.
  private static boolean mayNeedMore(
      TableSettingsTimeline timeline,
      ContractAccess write,
      Function<ContractTableSettings, Integer> needed) {
    return timeline.settings(NONE, write.call.end()).stream()
        .anyMatch(each -> needed.apply(each) + each.writeQuorum() <= each.replicas());
  }

  private static Scope scope(List<ContractTableSettings> settings) {
    if (settings.stream().anyMatch(ContractTableSettings::isSloppy)) {
      return Scope.CONDITIONAL;
    }
    return settings.stream().anyMatch(ContractTableSettings::isMultiLeader)
        ? Scope.SAME_SITE
        : Scope.ALL;
  }
}
