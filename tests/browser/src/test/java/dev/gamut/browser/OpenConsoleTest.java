package dev.gamut.browser;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import com.microsoft.playwright.APIResponse;
import com.microsoft.playwright.Page;
import com.microsoft.playwright.Response;
import com.microsoft.playwright.Route.FulfillOptions;
import java.io.IOException;
import java.util.regex.Pattern;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// The console of a cluster in which everybody may do everything.
final class OpenConsoleTest {
  private static final String SIZE = "[\\d.]+ [kMGT]?B";
  private static final String MARKUP = "<img src=x onerror=alert(1)>";

  @RegisterExtension static final Chromium CHROMIUM = new Chromium();
  @RegisterExtension static final RunningCluster CLUSTER = new RunningCluster();

  @BeforeAll
  static void fill() throws IOException, InterruptedException {
    CLUSTER.gamut("table", "create", "stock", "--changes", "1d");
    CLUSTER.gamut(
        "table", "create", "visits", "--strategy", "single-leader", "--acknowledge", "async");
    CLUSTER.gamut("table", "create", "uploads", "--partitions", "1");
    CLUSTER.gamut("put", "stock", "tv", "{\"count\": 3}");
    CLUSTER.gamut("put", "stock", MARKUP, "{\"note\": \"<script>alert(2)</script> &amp;\"}");
    CLUSTER.gamut("flag", "set", "new-checkout", "--percent", "10");
  }

  @ParameterizedTest(name = "{0}")
  @CsvSource({
    "Overview, All tables are available.",
    "Tables, All tables",
    "Hot keys, hot key",
    "Slow requests, slow request",
    "Consumers, No consumers.",
    "n2, Node n2 is serving.",
    "Conflicts, Possible write loss",
    "Changes, Change feeds",
    "Locks, No locks are held.",
    "Flags, 1 of 1 flag is on.",
    "Users, Privileges",
    "Backups, No backups yet.",
    "Manual, Gamut documentation",
  })
  void everyPageIsWellMade(String link, String heading) {
    Tab tab = CHROMIUM.open(CLUSTER.console());
    tab.link(link).click();
    assertThat(tab.heading(heading)).isVisible();
    assertEquals("", tab.faults());
  }

  @ParameterizedTest(name = "{0}/{1}")
  @CsvSource({
    "Tables, stock, Partitions",
    "Conflicts, visits, Lost writes",
    "Changes, stock, stock",
  })
  void everyPageOfATableIsWellMade(String link, String table, String heading) {
    Tab tab = CHROMIUM.open(CLUSTER.console());
    tab.link(link).click();
    tab.link(table).click();
    assertThat(tab.heading(heading).first()).isVisible();
    assertEquals("", tab.faults());
  }

  @Test
  void theOverviewShowsSizesAndSamplesFromBeforeItWasOpened() {
    Tab first = CHROMIUM.open(CLUSTER.console());
    assertThat(first.region("Last hour")).containsText("Sampled by n1");
    Page page = first.page();
    page.navigate("about:blank");
    Response history =
        page.waitForResponse("**/v1/cluster/history", () -> page.navigate(CLUSTER.console()));
    assertFalse(history.text().contains("\"times\":[]"), history.text());
    assertThat(first.region("Last hour")).containsText(Pattern.compile("disk space" + SIZE));
    assertThat(first.region("Tables")).containsText(Pattern.compile(SIZE));
    first.link("n2").click();
    assertThat(first.region("Details")).containsText(Pattern.compile("Free disk space" + SIZE));
    assertThat(first.region("Details")).containsText(Pattern.compile("Java heap in use" + SIZE));
  }

  /// Nodes of release 0.5.0 do not report their memory.
  @Test
  void memoryThatANodeDoesNotReportIsUnknown() {
    Tab tab = CHROMIUM.open("about:blank");
    Page page = tab.page();
    page.route(
        "**/v1/cluster",
        route -> {
          APIResponse response = route.fetch();
          String body = response.text().replaceAll(",\"memoryBytes\":\\d+", "");
          route.fulfill(new FulfillOptions().setContentType("application/json").setBody(body));
        });
    page.navigate(CLUSTER.console() + "#/nodes/n2");
    assertThat(tab.region("Details")).containsText("Resident memoryunknown");
    page.unrouteAll();
  }

  @Test
  void linksWithinTheManualLeadToItsPages() {
    Tab tab = CHROMIUM.open(CLUSTER.console() + "#/manual");
    tab.page().locator("a[href='#/manual/how-to/operate/monitor.md']").first().click();
    assertThat(tab.heading("Web console")).isVisible();
    tab.page().waitForFunction("document.querySelector('.manual img').naturalWidth > 0");
    assertEquals("", tab.faults());
    tab.page().navigate(CLUSTER.console() + "#/manual/how-to/operate/monitor.md?at=web-console");
    assertThat(tab.heading("Web console")).isInViewport();
  }

  @Test
  void sitesAreNotInTheNavigationOfAClusterWithoutSites() {
    Tab tab = CHROMIUM.open(CLUSTER.console() + "#/sites");
    assertThat(tab.heading("No sites are configured.")).isVisible();
    assertThat(tab.link("Sites")).hasCount(0);
    assertEquals("", tab.faults());
  }

  @Test
  void aHotKeyIsListedAsTextAndLinksToItsItem() {
    Tab tab = CHROMIUM.open(CLUSTER.console() + "#/hot");
    try (Load _ = Load.reading(CLUSTER.console(), "stock", MARKUP)) {
      assertThat(tab.region("Busiest keys")).containsText(MARKUP);
      assertEquals("", tab.faults());
      tab.link(MARKUP).click();
    }
    assertThat(tab.heading(MARKUP)).isVisible();
  }

  @Test
  void aSlowRequestIsListedWithItsKeyAsText() {
    Tab tab = CHROMIUM.open(CLUSTER.console() + "#/slow");
    try (Load _ = Load.writingLargeValues(CLUSTER.console(), "uploads", MARKUP)) {
      assertThat(tab.region("Slowest requests")).containsText("put on uploads" + MARKUP);
    }
    assertEquals("", tab.faults());
  }

  @Test
  void theFirstItemsOfATableAreVisibleWithoutScrolling() {
    Tab tab = CHROMIUM.open(CLUSTER.console() + "#/tables/stock");
    assertThat(tab.link("tv")).isInViewport();
    assertThat(tab.link(MARKUP)).isInViewport();
  }

  @Test
  void keysAndValuesStayAsTheyWereTyped() {
    Tab tab = CHROMIUM.open(CLUSTER.console() + "#/tables/stock");
    tab.link(MARKUP).click();
    assertThat(tab.heading(MARKUP)).isVisible();
    assertThat(tab.region("Item")).containsText("\"<script>alert(2)</script> &amp;\"");
    assertEquals("", tab.faults());
  }

  @Test
  void anItemThatAnotherProgramHasWrittenIsNotOverwritten()
      throws IOException, InterruptedException {
    Tab tab = CHROMIUM.open(CLUSTER.console() + "#/tables/stock?key=tv");
    tab.button("Edit").click();
    assertThat(tab.field("Value")).hasCSS("font-family", Pattern.compile("monospace"));
    tab.field("Value").fill("{\"count\": 100}");
    CLUSTER.gamut("put", "stock", "tv", "{\"count\": 2}");
    tab.button("Save").click();
    assertThat(tab.alert()).containsText("Another client modified this item");
    assertThat(tab.field("Value")).hasValue("{\"count\": 100}");
    tab.button("Reload item").click();
    assertThat(tab.region("Item")).containsText("\"count\": 2");
  }

  @Test
  void theVerdictNamesANodeThatWasKilledAndWhatToDo() throws IOException, InterruptedException {
    Tab tab = CHROMIUM.open(CLUSTER.console());
    assertThat(tab.heading("All tables are available.")).isVisible();
    CLUSTER.gamut("kill", "n3");
    assertThat(tab.region("Summary")).containsText("n3");
    assertThat(tab.region("Summary")).containsText("gamut local start n3");
    assertEquals("", tab.faults());

    Tab openedLater = CHROMIUM.open(CLUSTER.console() + "#/nodes/n3");
    assertThat(openedLater.region("Summary")).containsText("Down since");
    assertThat(openedLater.region("Events")).containsText("n1 lost its connection to n3.");
    assertEquals("", openedLater.faults());
    assertThat(openedLater.region("Details")).containsText("Free disk spaceunknown");
    assertThat(tab.region("Tables")).containsText(Pattern.compile("≥|unknown"));
    CLUSTER.gamut("start", "n3");
    assertThat(openedLater.region("Events")).containsText("n1 reconnected to n3.");
    assertThat(tab.region("Summary")).not().containsText("n3");
  }

  /// The page of the link is made up here: its address is asked by nobody.
  @Test
  void aLinkFromAnotherSiteLeadsToTheConsole() {
    Tab tab = CHROMIUM.open("about:blank");
    Page page = tab.page();
    String link = "<a href=\"" + CLUSTER.console() + "\">The console</a>";
    page.route(
        "http://wiki.localhost/",
        route -> route.fulfill(new FulfillOptions().setContentType("text/html").setBody(link)));
    page.navigate("http://wiki.localhost/");
    tab.link("The console").click();
    assertThat(tab.heading("All tables are available.")).isVisible();
  }
}
