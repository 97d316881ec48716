package dev.gamut.contract.check;

import dev.gamut.base.Text;
import dev.gamut.contract.history.ContractTableSettings;
import dev.gamut.contract.history.TableCallHistory;

/// How the writes of a key replace each other.
enum WriteResolutionPolicy {
  ORDERED(Guarantee.LINEARIZABILITY),
  SIBLINGS(Guarantee.SIBLINGS),
  LAST_WRITER_WINS(Guarantee.LAST_WRITER_WINS),
  ADD_WINS(Guarantee.ADD_WINS),
  COUNTER(Guarantee.COUNTERS),
  /// A migration has changed the policy since the key's first write.
  MIXED(Guarantee.MAINTENANCE);

  final Guarantee guarantee;

  WriteResolutionPolicy(Guarantee guarantee) {
    this.guarantee = guarantee;
  }

  static WriteResolutionPolicy of(ContractTableSettings settings, String key) {
    return key.startsWith(TableCallHistory.COUNTER_PREFIX)
        ? COUNTER
        : valueOf(Text.asciiUpperCase(settings.policy()).replace('-', '_'));
  }

  /// Returns whether a read returns every value that remains, and not only a winner.
  boolean returnsAll() {
    return this == SIBLINGS || this == COUNTER;
  }
}
