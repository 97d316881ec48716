package dev.gamut.server;

import dev.gamut.base.LogLine;
import dev.gamut.iosystem.network.SiteLinkEmulation;
import dev.gamut.server.config.MemberAddress;
import dev.gamut.server.config.SiteLinksFile;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Makes the links from a site be what a file says, a tenth of a second after it has changed at the
/// latest. Only nodes that `gamut up` starts have one, and commands that are clients in a site of
/// such a cluster: nothing else can be cut off.
public final class SiteLinksFileWatcher {
  private static final Logger LOG = LoggerFactory.getLogger(SiteLinksFileWatcher.class);

  private static final long PAUSE_NANOS =
      TimeUnit.MILLISECONDS.toNanos(SiteLinksFile.NOTICED_MILLIS_MAX) / 2;

  private final Path folder;
  private final String site;
  private final SiteLinkEmulation links;
  private Map<String, SiteLinkEmulation.Condition> known = Map.of();
  private String problem = "";

  private SiteLinksFileWatcher(Path folder, String site, SiteLinkEmulation links) {
    this.folder = folder;
    this.site = site;
    this.links = links;
  }

  /// Reads the file once before it returns, and again for as long as the process lives.
  ///
  /// @param folder that of the cluster
  public static SiteLinkEmulation start(Path folder, String site, List<MemberAddress> members) {
    SiteLinkEmulation links = MemberAddress.linksFrom(site, members);
    SiteLinksFileWatcher follower = new SiteLinksFileWatcher(folder, site, links);
    follower.look();
    Thread.ofPlatform().daemon().name("site-links").start(follower::follow);
    return links;
  }

  private void follow() {
    while (true) {
      LockSupport.parkNanos(PAUSE_NANOS);
      look();
    }
  }

  private void look() {
    try {
      Map<String, SiteLinkEmulation.Condition> now = SiteLinksFile.read(folder).from(site);
      if (!now.equals(known)) {
        known = now;
        links.become(now);
        LOG.info(LogLine.of("site-links", "site", site, "now", now));
      }
      problem = "";
    } catch (IOException e) {
      String text = String.valueOf(e.getMessage());
      if (!text.equals(problem)) {
        problem = text;
        LOG.warn(LogLine.of("site-links-unreadable", "reason", text));
      }
    }
  }
}
