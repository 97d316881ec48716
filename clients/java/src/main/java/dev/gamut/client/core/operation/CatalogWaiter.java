package dev.gamut.client.core.operation;

import dev.gamut.client.core.Reply;
import dev.gamut.rpc.TimedTask;

/// A task that waits for a catalog that is fetched after it started waiting.
public abstract class CatalogWaiter extends TimedTask {
  /// Called when a node has returned a catalog that was requested after this task started waiting.
  public abstract void catalogRefreshed(long nowNanos);

  /// Called with the error if the catalog cannot be fetched.
  public abstract void catalogRefused(Reply.Failed why);

  /// Returns whether the task is still waiting. Its deadline may have passed.
  public abstract boolean awaitsCatalog();
}
