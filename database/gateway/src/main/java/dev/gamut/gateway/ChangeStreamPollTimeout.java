package dev.gamut.gateway;

import dev.gamut.client.core.Reply;
import java.time.Duration;

/// Chooses how long a stream of changes waits for its next page. Only a wait that ends without a
/// change shows that the stream has caught up, so the waits are short until that has happened once.
public final class ChangeStreamPollTimeout {
  private static final Duration HEARTBEAT = Duration.ofSeconds(10);
  private static final Duration DURING_OUTAGE = Duration.ofSeconds(1);

  private boolean hasCaughtUp;

  /// Returns how long to wait for changes in the request that follows the given page.
  public Duration after(Reply.Changes page) {
    hasCaughtUp |= page.isCaughtUp();
    if (hasCaughtUp) {
      return HEARTBEAT;
    }
    return page.changes().isEmpty() ? DURING_OUTAGE : Duration.ZERO;
  }
}
