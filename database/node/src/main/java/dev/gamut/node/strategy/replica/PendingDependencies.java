package dev.gamut.node.strategy.replica;

import dev.gamut.model.WriteName;
import java.util.List;

/// Tracks the causal dependencies of writes that no replica is known to have applied. Before a
/// replica stores such a write, it must activate them, which makes readers inherit them. See
/// `docs/internals/protocols/causality.md`.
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

  /// Returns whether any write has pending causal dependencies, which is rare.
  boolean exist();

  /// Makes readers inherit the causal dependencies of the `applied` writes. Returns false, without
  /// calling `done`, if none of these writes has pending dependencies.
  ///
  /// @param done called in a later turn, once the change is durable and precedes all peer frames
  boolean activate(List<WriteName> applied, Runnable done);
}
