package dev.gamut.contract.generator;

import dev.gamut.contract.driver.Request;
import dev.gamut.contract.driver.Request.Action;
import dev.gamut.contract.driver.Request.Guard;

/// Draws the variants of requests that only the Java driver can send. For other targets, every
/// method returns the basic form.
record Variants(ScratchTable table, Draws draws) {
  boolean chance(double probability) {
    return table.target.hasAllVariants() && draws.chance(probability);
  }

  /// Returns the start of a new key. Keys with a sort key share three partition keys.
  String keyPrefix(String letter) {
    return chance(0.25) ? letter + draws.between(1, 3) + "/" : letter;
  }

  Guard comparison() {
    return chance(0.4) ? Guard.VALUE : Guard.VERSION;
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

  String feedStart() {
    return chance(0.3) ? Request.NOW : "";
  }
}
