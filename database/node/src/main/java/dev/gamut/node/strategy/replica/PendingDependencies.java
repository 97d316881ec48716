package dev.gamut.node.strategy.replica;

import dev.gamut.model.WriteName;
import java.util.List;

/// Tracks the causal dependencies of writes that no replica is known to have applied. A write's
/// dependencies are the writes that its session had seen. Before a replica stores the write, it
/// must activate them, so that sessions that read the write also depend on them. See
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

  /// Returns whether any write has causal dependencies that are not yet active for its readers.
  /// That is rare, so callers can usually skip `activate`.
  boolean exist();

  /// Makes readers inherit the causal dependencies of the `applied` writes. Returns false, without
  /// calling `done`, if none of these writes has pending dependencies.
  ///
  /// @param done called in a later event loop iteration, once the change is durable and peers will
  ///   receive it before any later message
  boolean activate(List<WriteName> applied, Runnable done);
}
