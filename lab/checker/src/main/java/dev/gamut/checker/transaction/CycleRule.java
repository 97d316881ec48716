package dev.gamut.checker.transaction;

import dev.gamut.checker.graph.ShortestCycle;

/// The cycles that are a [IsolationPhenomenon], by the dependencies that they consist of. A state
/// says three things: how far the phenomenon is, whether another transaction was passed, and
/// whether a query missed a write.
///
/// @param transactions how many nodes are transactions
record CycleRule(IsolationPhenomenon phenomenon, int transactions) implements ShortestCycle.Rule {
  private static final int OTHER = 1;
  private static final int PHANTOM = 2;
  private static final int STAGE = 4;

  @Override
  public int states() {
    return 5 * STAGE;
  }

  @Override
  public int after(int state, int kind, int target, int start) {
    if (start >= transactions) {
      return REFUSED;
    }
    boolean phantom = (state & PHANTOM) != 0 || kind == Dependencies.PREDICATE_RW;
    boolean other = (state & OTHER) != 0 || (target < transactions && target != start);
    int stage = kind == Dependencies.PASS ? state / STAGE : stage(state / STAGE, kind);
    return stage == REFUSED
        ? REFUSED
        : stage * STAGE + (phantom ? PHANTOM : 0) + (other ? OTHER : 0);
  }

  private int stage(int stage, int kind) {
    boolean missed = kind == Dependencies.RW || kind == Dependencies.PREDICATE_RW;
    return switch (phenomenon) {
      case G0 -> 0;
      case G1C -> kind == Dependencies.WR ? 1 : stage;
      // The first is the one transaction that missed a write.
      case G_SINGLE, G_SINGLE_PHANTOM -> missed == (stage == 0) ? 1 : REFUSED;
      // 1 and 3: the last one missed a write; 3 and 4: it was not the only one.
      case G_NONADJACENT ->
          switch (stage) {
            case 0 -> missed ? 1 : REFUSED;
            case 1 -> missed ? REFUSED : 2;
            case 2 -> missed ? 3 : 2;
            case 3 -> missed ? REFUSED : 4;
            default -> missed ? 3 : 4;
          };
      case G2_ITEM, G2_PHANTOM -> missed ? Math.min(2, stage + 1) : stage;
      default -> REFUSED;
    };
  }

  @Override
  public boolean closes(int state) {
    int enough =
        switch (phenomenon) {
          case G0 -> 0;
          case G1C, G_SINGLE, G_SINGLE_PHANTOM -> 1;
          case G_NONADJACENT -> 4;
          default -> 2;
        };
    boolean phantom = (state & PHANTOM) != 0;
    boolean needed = IsolationPhenomenon.PHANTOMS.contains(phenomenon);
    return state / STAGE == enough && (state & OTHER) != 0 && phantom == needed;
  }

  /// An order of transactions that does not come from the data.
  enum TimeOrder {
    NONE("", ShortestCycle.NONE),
    /// That of each session.
    PROCESS("-process", Dependencies.PROCESS),
    /// One had ended before the other began.
    REALTIME("-realtime", Dependencies.REALTIME);

    /// What Elle adds to the name of a phenomenon that needs this order.
    final String suffix;

    final int kind;

    TimeOrder(String suffix, int kind) {
      this.suffix = suffix;
      this.kind = kind;
    }

    /// Returns these kinds of dependencies, a bit each, with the kind of this order.
    int addTo(int kindSet) {
      return this == NONE ? kindSet : kindSet | 1 << kind;
    }
  }
}
