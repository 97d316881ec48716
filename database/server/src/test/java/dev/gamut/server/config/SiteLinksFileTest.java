package dev.gamut.server.config;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.iosystem.network.SiteLinkEmulation.Condition;
import dev.gamut.server.config.SiteLinksFile.Link;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class SiteLinksFileTest {
  @TempDir private Path folder = Path.of("replaced");

  @Test
  void aLinkIsTheSameFromBothOfItsSites() throws IOException {
    new SiteLinksFile(List.of())
        .with(new Link("eu", "us", 80, false))
        .with(new Link("us", "asia", 150, true))
        .write(folder);
    SiteLinksFile read = SiteLinksFile.read(folder);
    Condition slow = new Condition(80_000_000, false);
    Condition cut = new Condition(150_000_000, true);
    assertEquals(Map.of("us", slow), read.from("eu"));
    assertEquals(Map.of("eu", slow, "asia", cut), read.from("us"));
    assertEquals(Map.of("us", cut), read.from("asia"));
    assertEquals(Map.of(), read.from("africa"));
  }

  @Test
  void aLinkIsReplacedWhicheverSiteIsNamedFirst() {
    SiteLinksFile links =
        new SiteLinksFile(List.of(new Link("eu", "us", 80, false)))
            .with(new Link("us", "eu", 10, true));
    assertEquals(List.of(new Link("us", "eu", 10, true)), links.links());
    assertEquals(10, links.between("eu", "us").roundTripMillis());
    assertEquals(new Link("eu", "asia", 0, false), links.between("eu", "asia"));
  }

  @Test
  void withoutAFileTheNetworkIsAsItIs() throws IOException {
    assertEquals(List.of(), SiteLinksFile.read(folder).links());
  }

  @Test
  void aFileThatCannotBeRightIsRefusedWithItsName() throws IOException {
    Path file = folder.resolve(SiteLinksFile.NAME);
    Files.writeString(
        file, "{\"links\": [{\"sites\": [\"eu\"], \"roundTripMillis\": 1, \"cut\": false}]}");
    IOException wrong = assertThrows(IOException.class, () -> SiteLinksFile.read(folder));
    assertTrue(
        String.valueOf(wrong.getMessage())
            .startsWith(file + ": a link must connect 2 sites, not 1"));
  }
}
