package dev.gamut.wire;

/// The request with which a reader confirms that it has reached the end of a change feed.
public final class FeedEndRequest {
  /// Requests the current position. Unlike other reads of the feed, it waits for a cutover, and a
  /// leaderless replica reports its complete frontier, including the writes after a gap. Nodes of
  /// release 0.5.0 treat it as any other request for the current position.
  public static final Operation.ReadChanges REQUEST =
      new Operation.ReadChanges(Operation.ReadChanges.FROM_NOW, 1, 1, 0);

  private FeedEndRequest() {}
}
