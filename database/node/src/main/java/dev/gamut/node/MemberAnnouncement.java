package dev.gamut.node;

import dev.gamut.base.LogLine;
import dev.gamut.base.NodeId;
import dev.gamut.io.Clock;
import dev.gamut.io.Loop;
import dev.gamut.model.Catalog;
import dev.gamut.model.Member;
import dev.gamut.node.environment.NodeSettings;
import dev.gamut.wire.CatalogChange;
import java.util.function.Consumer;

/// Keeps this node's addresses and site in the catalog equal to those in its configuration. A
/// cluster thus acquires its sites as each node is started with one. The change is proposed with
/// exponential backoff until it is applied, because the leader may run an earlier release that does
/// not support it. Runs on the first loop.
final class MemberAnnouncement {
  private static final long PAUSE_NANOS_MIN = 100_000_000L;
  private static final long PAUSE_NANOS_MAX = 10_000_000_000L;

  private final Member self;
  private final Loop loop;
  private final Clock clock;
  private final Consumer<CatalogChange.OfNodes> proposals;
  private final Consumer<String> events;
  private Loop.Timer timer = () -> {};
  private boolean isWaiting;
  private boolean isClosed;
  private boolean isAnnounced = true;
  private String catalogSite;
  private long sinceNanos;

  MemberAnnouncement(
      NodeSettings settings,
      Loop loop,
      Clock clock,
      Consumer<CatalogChange.OfNodes> proposals,
      Consumer<String> events) {
    NodeId id = settings.self();
    this.self =
        settings.members().stream().filter(each -> each.id().equals(id)).findFirst().orElseThrow();
    this.loop = loop;
    this.clock = clock;
    this.proposals = proposals;
    this.events = events;
    this.catalogSite = self.site();
  }

  /// Proposes this node's configured addresses and site if a newly applied catalog lists others.
  void follow(Catalog catalog) {
    boolean wasAnnounced = isAnnounced;
    Member admitted = catalog.admitted(self);
    isAnnounced = catalog.members().contains(admitted);
    if (!admitted.site().equals(catalogSite)) {
      catalogSite = admitted.site();
      if (!catalogSite.equals(self.site())) {
        events.accept(
            LogLine.of(
                "site-kept",
                "site",
                catalogSite,
                "configured",
                self.site(),
                "reason",
                "multi-leader tables place their replicas by site"));
      }
    }
    if (wasAnnounced && !isAnnounced) {
      sinceNanos = clock.monotonicNanos();
    }
    propose();
  }

  private void propose() {
    if (isAnnounced || isWaiting || isClosed) {
      return;
    }
    proposals.accept(new CatalogChange.AnnounceMember(self));
    long now = clock.monotonicNanos();
    long pause = Math.clamp((now - sinceNanos) / 4, PAUSE_NANOS_MIN, PAUSE_NANOS_MAX);
    isWaiting = true;
    timer =
        loop.schedule(
            now + pause,
            () -> {
              isWaiting = false;
              propose();
            });
  }

  void close() {
    isClosed = true;
    timer.cancel();
  }
}
