package dev.gamut.simulation.contract;

import dev.gamut.client.core.ScanRange;
import dev.gamut.model.Key;

/// Converts the keys and ranges of the contract test, in which a slash precedes a sort key.
public final class ContractKeyConverter {
  private ContractKeyConverter() {}

  static Key parse(String text) {
    String[] parts = text.split("/", 2);
    return parts.length == 1 ? Key.of(text) : Key.of(parts[0], parts[1]);
  }

  /// Returns a key as the checker names it.
  public static String text(Key key) {
    return key.partitionKey().toUtf8()
        + (key.sortKey().isEmpty() ? "" : "/" + key.sortKey().toUtf8());
  }

  static ScanRange range(String text) {
    if (text.isEmpty()) {
      return new ScanRange.All();
    }
    String[] bounds = text.split("-", 2);
    Key from = parse(bounds[0]);
    if (bounds.length == 1) {
      return from.sortKey().isEmpty()
          ? new ScanRange.Prefix(from.partitionKey())
          : new ScanRange.Within(from.partitionKey(), from.sortKey());
    }
    Key to = parse(bounds[1]);
    return from.sortKey().isEmpty()
        ? new ScanRange.Between(from.partitionKey(), to.partitionKey())
        : new ScanRange.Sorted(from.partitionKey(), from.sortKey(), to.sortKey());
  }
}
