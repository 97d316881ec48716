package dev.gamut.node.strategy.replica;

import dev.gamut.base.HybridTime;
import dev.gamut.node.statemachine.Conclusion;
import org.jspecify.annotations.Nullable;

/// A write that is notified of its log position before it is committed.
public interface LoggedCall extends NodeCall {
  /// Called when the write is appended to the leader's log. It is not durable yet.
  void appended(long index, long term, HybridTime time);

  /// Returns whether an earlier leader may also have received this write.
  boolean isRepeated();

  /// Returns the commit attempt that this call's entry decides, or null.
  default @Nullable Conclusion conclusion() {
    return null;
  }
}
