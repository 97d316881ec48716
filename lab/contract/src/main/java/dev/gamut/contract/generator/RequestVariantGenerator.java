package dev.gamut.contract.generator;

import dev.gamut.contract.driver.ReadSelection;
import dev.gamut.contract.driver.Request;
import dev.gamut.contract.driver.Request.Action;
import dev.gamut.contract.driver.Request.Guard;
import dev.gamut.contract.history.TableCallHistory;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// Draws the variants of requests that only the Java driver can send. For other targets, every
/// method returns the basic form.
record RequestVariantGenerator(ScratchTable table, ContractRandomChoices draws) {
  /// Only a document with a large number exceeds this size.
  private static final String SIZE_LIMIT = "24";

  private static final long LARGE_NUMBER = 100_000_000_000_000L;

  boolean chance(double probability) {
    return table.target.hasAllVariants() && draws.chance(probability);
  }

  /// Returns the start of a new key. Keys with a sort key share three partition keys.
  String keyPrefix(String letter) {
    return chance(0.25) ? letter + draws.between(1, 3) + "/" : letter;
  }

  Guard comparison() {
    if (chance(table.current.isOrdered() ? 0.3 : 0.02)) {
      return Guard.FIELDS;
    }
    return chance(0.4) ? Guard.VALUE : Guard.VERSION;
  }

  /// Sometimes makes a single write return its item. Only guarded writes do, because like a
  /// condition, returning an item makes a write wait until it is committed.
  Request.Mutation sometimesReturning(Request.Mutation write) {
    return write.guard() != Guard.NONE
            && write.guard() != Guard.CONTEXT
            && !write.key().startsWith(TableCallHistory.COUNTER_PREFIX)
            && chance(table.current.isOrdered() ? 0.5 : 0.02)
        ? write.returning(draws.chance(0.7) ? Request.Returns.OLD : Request.Returns.NEW)
        : write;
  }

  /// A field change yields a known document only if its guard requires an item.
  Action put(Guard guard) {
    return (guard == Guard.PRESENT || guard.isComparison())
            && chance(table.current.isOrdered() ? 0.4 : 0.02)
        ? Action.CHANGE
        : Action.PUT;
  }

  /// Returns the range of a scan, which includes the key.
  String range(String key) {
    if (!chance(0.4)) {
      return "";
    }
    boolean isWithin = key.contains("/") && draws.chance(0.7);
    int digit = isWithin ? key.indexOf('/') + 1 : 1;
    String from = key.substring(0, digit + 1);
    return draws.chance(isWithin || table.current.isRangePartitioned() ? 0.5 : 0.05)
        ? from + "-" + key.substring(0, digit) + (char) (key.charAt(digit) + draws.between(1, 3))
        : from;
  }

  /// Returns the direction and filter of a scan or query. The filter selects recent documents.
  ///
  /// @param isOrdered whether the read has an order that can be reversed
  ReadSelection selection(boolean isOrdered) {
    return new ReadSelection(
        chance(isOrdered ? 0.35 : 0.02),
        chance(0.25) ? Math.max(1, table.nextNumber() - draws.below(100)) : 0);
  }

  /// Few tables have a global index, so they receive additional queries.
  Request.Path path(Request.Path usual) {
    return table.indexes.contains(TableCallHistory.GLOBAL_INDEX) && chance(0.15)
        ? Request.Path.QUERY
        : usual;
  }

  String feedStart() {
    return chance(0.3) ? Request.NOW : "";
  }

  /// Returns the unique number of a document.
  long number() {
    return table.nextNumber()
        + (table.verbs.contains(Request.Verb.ALTER) && chance(0.15) ? LARGE_NUMBER : 0);
  }

  /// Returns an alteration that sets or removes a size limit or a degradation.
  Map<String, String> restriction() {
    if (draws.chance(0.5)) {
      boolean isLimited = SIZE_LIMIT.equals(table.current.options().get("maxValueSize"));
      return Map.of("maxValueSize", isLimited ? "1MiB" : SIZE_LIMIT);
    }
    String degradation = draws.pick(List.of("level=eventual", "scans=off"));
    return Map.of(
        "whenOverloaded",
        table.current.degrades("level=eventual") ? "none" : degradation + ", flag=" + Request.FLAG);
  }

  Map<String, String> sometimesForced(Map<String, String> options) {
    Map<String, String> all = new TreeMap<>(options);
    if (chance(0.5)) {
      all.put(Request.FORCE, "true");
    }
    return all;
  }
}
