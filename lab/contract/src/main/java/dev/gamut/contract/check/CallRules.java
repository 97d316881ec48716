package dev.gamut.contract.check;

import dev.gamut.contract.driver.ContractResult;
import dev.gamut.contract.driver.ContractStatus;
import dev.gamut.contract.driver.Request;
import dev.gamut.contract.history.ContractExchange;
import dev.gamut.contract.history.ContractTableSettings;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;

/// Checks receipts, retries, fencing tokens and table names, none of which depend on views.
final class CallRules {
  private final TableSettingsTimeline timeline;
  private final ContractAccessIndex accesses;
  private final ContractFindings findings;

  CallRules(
      TableSettingsTimeline timeline, ContractAccessIndex accesses, ContractFindings findings) {
    this.timeline = timeline;
    this.accesses = accesses;
    this.findings = findings;
  }

  void check(ContractExchange call) {
    for (ContractAccess access : accesses.of(call)) {
      if (access.mutation != null) {
        checkRetries(access);
        checkFence(access);
      } else if (access.kind == ContractAccess.Kind.READ && !access.receiptLevel().isEmpty()) {
        checkReceipt(access);
      }
      if (access.isListedAsLost) {
        findings.require(
            !access.isConditional(),
            Guarantee.ASYNCHRONOUS_LOSS,
            "a conditional write was lost",
            access.item.key(),
            call);
      }
    }
    if (call.request() instanceof Request.Read read
        && !call.result().items().stream().allMatch(row -> read.covers(row.key()))) {
      findings.violated(
          List.of(Guarantee.EVERY_READ_PATH),
          "a scan returned a key outside its range",
          "",
          call,
          List.of());
    }
    if (call.request() instanceof Request.Read read) {
      checkSelection(call, read);
    }
    if (call.request() instanceof Request.Read
        || (call.request() instanceof Request.Write && !timeline.isRetry(call))) {
      checkName(call);
    }
  }

  private void checkSelection(ContractExchange call, Request.Read read) {
    List<ContractResult.Item> items = call.result().items();
    if (read.selection().isFiltered()) {
      for (ContractResult.Item item : items) {
        findings.require(
            item.values().stream().anyMatch(value -> read.selection().matches(value.text())),
            Guarantee.EVERY_READ_PATH,
            "a read returned an item that does not match its filter",
            item.key(),
            call);
      }
    }
    if (read.selection().isDescending() && read.path() == Request.Path.SCAN) {
      List<String> keys = items.stream().map(ContractResult.Item::key).toList();
      findings.require(
          keys.equals(keys.stream().distinct().sorted(Comparator.reverseOrder()).toList()),
          Guarantee.EVERY_READ_PATH,
          "a descending scan repeated a key, or returned one out of order",
          "",
          call);
    }
  }

  private void checkReceipt(ContractAccess read) {
    String delivered = read.receiptLevel();
    boolean isPermitted =
        timeline.levels(read.call).stream()
            .anyMatch(
                level ->
                    level.startsWith(delivered)
                        || switch (level) {
                          case "eventual" -> true;
                          case "session" ->
                              read.call.session() == 0 || !delivered.equals("eventual");
                          case "linearizable" ->
                              timeline.mayBe(read.call, ContractTableSettings::isSloppy)
                                  && delivered.equals("eventual");
                          case "atomic" -> delivered.equals("linearizable");
                          default -> VisibilityRequirement.isStrong(delivered);
                        });
    findings.require(
        timeline.mayBe(
            read.call, table -> ExpectedFeatureSupport.offers(table, Request.Path.GET, delivered)),
        Guarantee.HONEST_SUCCESS,
        "the table cannot provide the level " + delivered,
        read.item.key(),
        read.call);
    findings.require(
        isPermitted,
        Guarantee.HONEST_SUCCESS,
        "the request did not permit the level " + delivered,
        read.item.key(),
        read.call);
  }

  private void checkRetries(ContractAccess write) {
    String key = write.item.key();
    for (ContractExchange other : write.attempts) {
      ContractResult.Item item = other.item(key);
      ContractExchange first = write.attempts.getFirst();
      if (!((Request.Write) other.request())
          .mutations()
          .equals(((Request.Write) first.request()).mutations())) {
        checkReuse(other, first, key);
      } else if (write.isOk()
          && other.start() != write.call.start()
          && write.attempts.stream().noneMatch(timeline::mayUseFormerTable)
          && !timeline.durability().isExceeded(write.attempts.getLast())) {
        boolean differs =
            item.status() == ContractStatus.CONDITION_FAILED
                || (item.status() == ContractStatus.OK
                    && timeline.settings(write).stream().allMatch(ContractTableSettings::isOrdered)
                    && !item.values().equals(write.item.values()));
        findings.require(
            !differs,
            Guarantee.EXACTLY_ONCE,
            "a retry received another response",
            key,
            write.attempts.reversed().toArray(ContractExchange[]::new));
      }
    }
  }

  private void checkReuse(ContractExchange call, ContractExchange first, String key) {
    if (timeline.mustRecognize(call, first)) {
      findings.covered(ContractCoverageCase.REUSED_OPERATION_ID);
      findings.require(
          call.item(key).status() != ContractStatus.OK,
          Guarantee.HONEST_SUCCESS,
          "a request with the operation ID of another one succeeded",
          key,
          call,
          first);
    }
  }

  private void checkFence(ContractAccess write) {
    if (write.guard() != Request.Guard.FENCE) {
      return;
    }
    for (ContractAccess earlier : accesses.of(write.item.key())) {
      if (earlier.guard() == Request.Guard.FENCE
          && earlier.isOk()
          && earlier.end < write.start
          && token(earlier) > token(write)
          && !timeline.ranDuring(
              earlier.start, write.call.end(), Request.Verb.DROP, Request.Verb.RESTORE)
          && write.call.end() <= timeline.durability().protectedUntil(earlier.call)) {
        findings.require(
            !write.isOk(),
            Guarantee.FENCING,
            "an outdated token was accepted",
            write.item.key(),
            write.call,
            earlier.call);
      }
    }
  }

  private static long token(ContractAccess write) {
    return RejectionRules.fencingToken(Objects.requireNonNull(write.mutation));
  }

  /// Names are not reused after a rename.
  private void checkName(ContractExchange call) {
    for (ContractExchange rename : timeline.commands) {
      if (rename.requests(Request.Verb.RENAME)
          && rename.table().equals(call.table())
          && timeline.governsName(rename, call)) {
        String key = call.keys().isEmpty() ? "" : call.keys().getFirst();
        findings.require(
            call.item(key).status() != ContractStatus.OK,
            Guarantee.NAMES,
            "the table was served under its former name",
            key,
            call);
      }
    }
  }
}
