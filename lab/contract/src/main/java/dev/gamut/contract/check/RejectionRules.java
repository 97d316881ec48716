package dev.gamut.contract.check;

import dev.gamut.base.Text;
import dev.gamut.contract.driver.ContractResult;
import dev.gamut.contract.driver.ContractStatus;
import dev.gamut.contract.driver.Request;
import dev.gamut.contract.history.ContractEnvironment;
import dev.gamut.contract.history.ContractExchange;
import java.util.Collections;
import java.util.List;
import java.util.stream.Stream;

/// Checks that every rejection has a cause (guarantee 30), and that requests are rejected if the
/// table does not support them (3) or their user lacks the privilege (23).
final class RejectionRules {
  private final TableSettingsTimeline timeline;
  private final ContractFindings findings;

  RejectionRules(TableSettingsTimeline timeline, ContractFindings findings) {
    this.timeline = timeline;
    this.findings = findings;
  }

  void check(ContractExchange call) {
    if (call.request() instanceof Request.Command command) {
      findings.count(
          "commands." + Text.label(command.verb()) + "." + Text.label(call.result().status()));
      return;
    }
    if (call.table().isEmpty()) {
      return;
    }
    if (timeline.isRetry(call)) {
      checkRetry(call);
      return;
    }
    ContractResult.Item item = call.firstFailure();
    boolean isServed =
        Stream.concat(Stream.of(item), call.keys().stream().map(call::item))
            .allMatch(
                each ->
                    each.status() == ContractStatus.OK
                        || each.status() == ContractStatus.CONDITION_FAILED);
    String key =
        item.key().isEmpty() && !call.keys().isEmpty() ? call.keys().getFirst() : item.key();
    // An application's transaction function can end after its first read, before it writes.
    boolean onlyRead =
        item.status() == ContractStatus.CONDITION_FAILED
            && call.request() instanceof Request.Write write
            && write.form() == Request.Form.TRANSACTION
            && write.attempt() == null;
    if (mustBeRejected(call) && !onlyRead) {
      findings.require(
          !isServed,
          Guarantee.HONEST_SUCCESS,
          "an unsupported request was not rejected",
          key,
          call);
    }
    checkRestrictions(call);
    if (isOfUser(call)
        && ((call.witness() != null && !onlyRead)
            || lacksPrivilege(call, call.table(), call.end()))) {
      findings.require(
          !isServed, Guarantee.SETTINGS, "a user without the privilege was served", key, call);
    }
    if (usesDroppedIndex(call)) {
      findings.covered(ContractCoverageCase.DROPPED_INDEX);
      findings.require(!isServed, Guarantee.SETTINGS, "a dropped index was served", key, call);
    }
    if (!hasCause(call, item.status())) {
      findings.violated(
          List.of(Guarantee.AVAILABILITY),
          "a valid request ended as " + Text.label(item.status()),
          key,
          call,
          List.of(call));
    }
  }

  /// A retry can receive the original response although its request is no longer valid (2).
  private void checkRetry(ContractExchange call) {
    if (!new RetryAvailability(timeline).mayFail(call)) {
      ContractResult.Item item = call.firstFailure();
      findings.covered(ContractCoverageCase.RESOLVED_RETRY);
      findings.require(
          hasCause(call, item.status()),
          Guarantee.AVAILABILITY,
          "a valid retry ended as " + Text.label(item.status()),
          item.key(),
          call);
    }
  }

  private void checkRestrictions(ContractExchange call) {
    for (Request.Mutation mutation : mutations(call).toList()) {
      if (mutation.action() != Request.Action.RESTORE
          && timeline.mustBe(call, each -> each.isTooLarge(mutation.value()))) {
        findings.covered(ContractCoverageCase.VALUE_TOO_LARGE);
        findings.require(
            call.item(mutation.key()).status() != ContractStatus.OK,
            Guarantee.SETTINGS,
            "a value above the size limit was accepted",
            mutation.key(),
            call);
      }
    }
    // Snapshots, which exports can use, need not be rejected.
    if (call.request() instanceof Request.Read read
        && !call.readsEverySite()
        && timeline.mustBe(call, each -> ExpectedFeatureSupport.isShed(read, each))) {
      findings.covered(ContractCoverageCase.SCANS_OFF);
      findings.require(
          !call.result().isOk(),
          Guarantee.SETTINGS,
          "a read was served although scans are off",
          "",
          call);
    }
  }

  /// A batch is not atomic, so its writes can run on either side of a migration.
  private boolean mustBeRejected(ContractExchange call) {
    if (!(call.request() instanceof Request.Write batch) || batch.form() != Request.Form.BATCH) {
      return is(call, ExpectedFeatureSupport.UNSUPPORTED);
    }
    return batch.mutations().stream()
        .map(
            each ->
                new Request.Write(
                    batch.table(),
                    batch.form(),
                    List.of(each),
                    batch.quorum(),
                    batch.session(),
                    batch.attempt(),
                    batch.witness()))
        .anyMatch(
            one ->
                timeline.mustBe(
                    call,
                    each ->
                        ExpectedFeatureSupport.of(one, each)
                            == ExpectedFeatureSupport.UNSUPPORTED));
  }

  private boolean is(ContractExchange call, ExpectedFeatureSupport support) {
    return timeline.mustBe(
        call, each -> ExpectedFeatureSupport.of(call.request(), each) == support);
  }

  private boolean hasCause(ContractExchange call, ContractStatus status) {
    return switch (status) {
      case OK, UNAVAILABLE, UNKNOWN, UNSUPPORTED, OVERLOADED -> true;
      case NO_TABLE -> !timeline.exists(call) || mayBeForbidden(call);
      // After a rename, later pages use a name on which the user has no privilege (23, 24).
      case FORBIDDEN ->
          mayBeForbidden(call)
              || (isOfUser(call)
                  && call.keys().isEmpty()
                  && timeline.ranDuring(call.start(), call.end(), Request.Verb.RENAME));
      // A restore writes every key (24), and thus contends with a read of several pages (30).
      case REJECTED ->
          !isValid(call)
              || (call.keys().isEmpty()
                  && timeline.ranDuring(call.start(), call.end(), Request.Verb.RESTORE));
      case CONFLICT ->
          call.request() instanceof Request.Write write && write.form() == Request.Form.TRANSACTION;
      case CONDITION_FAILED ->
          mutations(call)
              .anyMatch(
                  each ->
                      each.guard() != Request.Guard.NONE
                          || each.action() == Request.Action.RESTORE);
      case FENCED ->
          timeline.table.calls().stream()
                  .anyMatch(
                      other ->
                          other.start() < call.end() && fencingToken(other) > fencingToken(call))
              && fencingToken(call) > 0;
      // Guarantee 21 permits this outcome, but only a lost or replaced history explains it.
      case GONE ->
          timeline.durability().isExceeded(call)
              || timeline.ranBefore(
                  call.end(), Request.Verb.DROP, Request.Verb.RESTORE, Request.Verb.RENAME);
    };
  }

  /// Guarantee 30 excepts contention. Another write can hold a key until nodes have recovered.
  boolean mayCollide(ContractExchange call) {
    return timeline.table.calls().stream()
        .anyMatch(
            other ->
                (other.request() instanceof Request.Write || other.reads(Request.Path.READ_ALL))
                    && other.start() != call.start()
                    && other.start() < call.end()
                    && call.start()
                        < timeline.environment.afterQuiet(
                            other.end(), ContractEnvironment.RECOVERY_NANOS)
                    && !Collections.disjoint(call.keys(), other.keys()));
  }

  /// Returns whether a request is supported, and its table and index exist throughout the call.
  boolean isValid(ContractExchange call) {
    if (!is(call, ExpectedFeatureSupport.SUPPORTED)
        || !timeline.exists(call)
        || mayBeForbidden(call)) {
      return false;
    }
    if (call.basis() != null
        && timeline.ranDuring(
            call.basis().start(), call.end(), Request.Verb.DROP, Request.Verb.RESTORE)) {
      // The context or position is that of another table (24).
      return false;
    }
    if (call.request() instanceof Request.Write write && write.form() == Request.Form.RANGE) {
      // A restore writes every key (24), and thus contends with a delete of several pages (30).
      return !timeline.ranDuring(call.start(), call.end(), Request.Verb.RESTORE);
    }
    if (!(call.request() instanceof Request.Read read) || !read.keys().isEmpty()) {
      return true;
    }
    // A restore writes every key (24), and thus contends with a read of one moment (20, 30).
    return !(call.readsEverySite()
            && timeline.ranDuring(call.start(), call.end(), Request.Verb.RESTORE))
        && (read.path() != Request.Path.QUERY
            || timeline.holds(
                call,
                false,
                command -> command.option("name").equals(read.argument()),
                command ->
                    command.mayHaveRun(Request.Verb.DROP)
                        || changesIndex(command, Request.Verb.DROP_INDEX, read)));
  }

  private boolean usesDroppedIndex(ContractExchange call) {
    return call.request() instanceof Request.Read read
        && read.path() == Request.Path.QUERY
        && timeline.holds(
            call,
            false,
            command -> changesIndex(command, Request.Verb.DROP_INDEX, read),
            command -> changesIndex(command, Request.Verb.CREATE_INDEX, read));
  }

  private static boolean changesIndex(
      ContractExchange command, Request.Verb verb, Request.Read query) {
    return command.mayHaveRun(verb) && command.option("name").equals(query.argument());
  }

  private static boolean isOfUser(ContractExchange call) {
    return call.driver().startsWith(Request.USER + "@");
  }

  private boolean mayBeForbidden(ContractExchange call) {
    return isOfUser(call)
        && (call.witness() != null
            || !isLatest(call, call.table(), Request.Verb.GRANT, Request.Verb.REVOKE));
  }

  /// Returns whether the user lacks the privilege on a name that the table received before a time.
  /// A node that is exempt from a rename applies the privileges of the former name (trade-off 8).
  private boolean lacksPrivilege(ContractExchange call, String name, long time) {
    return isLatest(call, name, Request.Verb.REVOKE, Request.Verb.GRANT)
        && timeline.commands.stream()
            .filter(each -> each.mayHaveRun(Request.Verb.RENAME) && each.option("to").equals(name))
            .filter(rename -> rename.start() < time && !timeline.governs(rename, call))
            .allMatch(rename -> lacksPrivilege(call, rename.table(), rename.start()));
  }

  /// Privileges belong to a name, and are initially revoked.
  private boolean isLatest(
      ContractExchange call, String name, Request.Verb verb, Request.Verb opposite) {
    return timeline.holds(
        call,
        verb == Request.Verb.REVOKE,
        command -> command.requests(verb) && command.table().equals(name),
        command -> command.mayHaveRun(opposite) && command.table().equals(name));
  }

  private static Stream<Request.Mutation> mutations(ContractExchange call) {
    return call.request() instanceof Request.Write write
        ? write.mutations().stream()
        : Stream.empty();
  }

  private static long fencingToken(ContractExchange call) {
    return mutations(call).mapToLong(RejectionRules::fencingToken).max().orElse(0);
  }

  /// Returns 0 for a mutation that is not fenced.
  static long fencingToken(Request.Mutation mutation) {
    String fence = mutation.token();
    return mutation.guard() == Request.Guard.FENCE
        ? Long.parseLong(fence.substring(fence.lastIndexOf(':') + 1))
        : 0;
  }
}
