package dev.gamut.contract.check;

import dev.gamut.contract.driver.Request;
import dev.gamut.contract.history.ContractTableSettings;
import java.util.EnumSet;

/// Whether a table supports a request, according to the manual's feature matrix and its table of
/// consistency levels. Guarantee 3 requires the rejection of the others.
enum ExpectedFeatureSupport {
  SUPPORTED,
  UNSPECIFIED,
  UNSUPPORTED;

  static ExpectedFeatureSupport of(Request request, ContractTableSettings table) {
    return switch (request) {
      case Request.Read read -> ofRead(read, table).and(ofQuorum(read.quorum(), table));
      case Request.Write write -> ofWrite(write, table).and(ofQuorum(write.quorum(), table));
      default -> UNSPECIFIED;
    };
  }

  private static ExpectedFeatureSupport ofWrite(Request.Write write, ContractTableSettings table) {
    if (write.form() == Request.Form.RANGE) {
      return table.degrades("scans=off") ? UNSPECIFIED : SUPPORTED;
    }
    boolean omitsAge = write.attempt() != null && write.attempt().ageMillis() < 0;
    if ((write.form() == Request.Form.TRANSACTION && !table.hasTransactions())
        || (omitsAge && table.policy().equals("counter"))) {
      return UNSUPPORTED;
    }
    // A conditional write always uses a majority.
    ExpectedFeatureSupport quorum =
        write.quorum() > 0 && AvailabilityRules.isConditional(write) ? UNSPECIFIED : SUPPORTED;
    return write.mutations().stream()
        .map(each -> ofMutation(each, table))
        .reduce(quorum, ExpectedFeatureSupport::and);
  }

  private static ExpectedFeatureSupport when(boolean isSupported) {
    return isSupported ? SUPPORTED : UNSUPPORTED;
  }

  private ExpectedFeatureSupport and(ExpectedFeatureSupport other) {
    return compareTo(other) > 0 ? this : other;
  }

  private static ExpectedFeatureSupport ofQuorum(int quorum, ContractTableSettings table) {
    return quorum > 0 && table.policy().equals("ordered")
        ? UNSPECIFIED
        : when(quorum <= table.replicas());
  }

  private static ExpectedFeatureSupport ofRead(Request.Read read, ContractTableSettings table) {
    if (read.path() == Request.Path.SCAN
        && read.argument().matches(read.selection().isDescending() ? "[^/]*" : "[^/]*-.*")
        && !table.isRangePartitioned()) {
      return UNSUPPORTED;
    }
    if (isShed(read, table)) {
      return UNSPECIFIED;
    }
    return switch (read.path()) {
      case EXPORT, SNAPSHOT -> SUPPORTED;
      case READ_ALL -> when(table.hasTransactions());
      case FEED -> when(table.options().containsKey("changes"));
      case LOST_VALUES ->
          (read.argument().equals(Request.LOSSES) ? table.isAsync() : table.hasConflictLog())
              ? SUPPORTED
              : UNSPECIFIED;
      case GET, BATCH, SCAN, COUNT, QUERY ->
          TableSettingsTimeline.levels(read, table).stream()
              .map(level -> when(offers(table, read.path(), level)))
              .reduce((one, other) -> one == other ? one : UNSPECIFIED)
              .orElseThrow();
    };
  }

  /// Returns whether `whenOverloaded` can reject a read. Guarantee 30 excepts overload.
  static boolean isShed(Request.Read read, ContractTableSettings table) {
    return table.degrades("scans=off")
        && EnumSet.of(
                Request.Path.SCAN, Request.Path.COUNT, Request.Path.QUERY, Request.Path.EXPORT)
            .contains(read.path());
  }

  static boolean offers(ContractTableSettings table, Request.Path path, String level) {
    boolean isQuorumLevel = level.equals("atomic") || level.equals("regular");
    boolean isByKey = path == Request.Path.GET || path == Request.Path.BATCH;
    if (table.isOrdered() || level.equals("eventual") || level.equals("session")) {
      return !isQuorumLevel;
    }
    if (path == Request.Path.QUERY
        || (!isByKey && (level.equals("causal") || level.equals("linearizable")))) {
      return false;
    }
    if (table.isMultiLeader()) {
      return level.equals("regular");
    }
    return table.isSloppy()
        ? level.equals("linearizable")
        : !(table.isConditionalOnly() && isQuorumLevel);
  }

  private static ExpectedFeatureSupport ofMutation(
      Request.Mutation mutation, ContractTableSettings table) {
    if (mutation.action() == Request.Action.RESTORE || table.isTooLarge(mutation.value())) {
      return UNSPECIFIED;
    }
    if (mutation.action() == Request.Action.CHANGE || mutation.isExtended()) {
      return when(table.isOrdered());
    }
    if (table.policy().equals("counter")) {
      return when(
          mutation.action() != Request.Action.PUT && mutation.guard() == Request.Guard.NONE);
    }
    return switch (mutation.guard()) {
      case NONE -> when(!table.isConditionalOnly());
      case CONTEXT -> table.policy().equals("ordered") ? UNSPECIFIED : SUPPORTED;
      case ABSENT, PRESENT, VERSION, VALUE -> when(!table.isMultiLeader());
      case FIELDS, FENCE -> when(table.isOrdered());
    };
  }
}
