package dev.gamut.client.core.operation;

import dev.gamut.client.core.Reply;
import dev.gamut.rpc.TimedTask;

/// Something that can go on only with a catalog newer than the moment at which it asked.
public abstract class CatalogWaiter extends TimedTask {
  /// A catalog as new as any node's at that moment is there.
  public abstract void catalogRefreshed(long nowNanos);

  /// There will be none, and this is why.
  public abstract void catalogRefused(Reply.Failed why);

  /// Whether it still waits; its time may have run out.
  public abstract boolean awaitsCatalog();
}
