package dev.gamut.node.strategy.replica;

import dev.gamut.model.WriteName;
import java.util.List;

/// The causal dependencies of writes that no replica is known to have applied. A replica must
/// activate them before it stores such a write. See `docs/internals/protocols/causality.md`.
public interface PendingDependencies {
  PendingDependencies NONE =
      new PendingDependencies() {
        @Override
        public boolean exist() {
          return false;
        }

        @Override
        public boolean activate(List<WriteName> applied, Runnable done) {
          return false;
        }
      };

  /// Returns whether there are any, which is rare.
  boolean exist();

  /// Makes readers inherit the dependencies of some writes, or returns false if none are pending.
  ///
  /// @param done called in a later turn, once the change is durable and precedes all peer frames
  boolean activate(List<WriteName> applied, Runnable done);
}
