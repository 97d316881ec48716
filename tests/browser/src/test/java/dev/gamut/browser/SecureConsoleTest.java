package dev.gamut.browser;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/// The console of a cluster that knows its users.
final class SecureConsoleTest {
  @RegisterExtension static final Chromium CHROMIUM = new Chromium();
  @RegisterExtension static final RunningCluster CLUSTER = new RunningCluster("--secure");

  @TempDir private static Path folder;

  @BeforeAll
  static void fill() throws IOException, InterruptedException {
    CLUSTER.gamut("table", "create", "stock");
    CLUSTER.gamut("table", "create", "wages");
    CLUSTER.gamut("put", "stock", "tv", "3");
    CLUSTER.gamut("user", "create", "ann", "--read", "stock", "--save", folder + "/ann");
    CLUSTER.gamut("user", "create", "ops", "--admin", "*", "--save", folder + "/ops");
  }

  private static void signIn(Tab tab, String token) {
    tab.field("Token").fill(token);
    tab.button("Sign in").click();
  }

  private static String tokenOf(String user) throws IOException {
    return Files.readString(folder.resolve(user, "token")).strip();
  }

  @Test
  void usersSeeTheirOwnTables() throws IOException {
    Tab tab = CHROMIUM.open(CLUSTER.console() + "#/tables");
    assertThat(tab.heading("Sign in")).isVisible();
    signIn(tab, tokenOf("ann"));
    assertThat(tab.heading("1 table.")).isVisible();
    assertThat(tab.link("stock")).isVisible();
    assertThat(tab.link("wages")).hasCount(0);
    tab.link("Overview").click();
    assertThat(tab.region("Last hour")).containsText("Requests per second");
  }

  @Test
  void whoMayOnlyReadIsToldSo() throws IOException {
    Tab tab = CHROMIUM.open(CLUSTER.console() + "#/tables/stock?key=tv");
    signIn(tab, tokenOf("ann"));
    tab.button("Edit").click();
    tab.button("Save").click();
    assertThat(tab.alert()).containsText("user 'ann' may not write table stock");
  }

  @Test
  void administratorsSeeAllTables() throws IOException {
    Tab tab = CHROMIUM.open(CLUSTER.console() + "#/users");
    signIn(tab, tokenOf("ops"));
    assertThat(tab.heading("2 users.")).isVisible();
    tab.link("Tables").click();
    assertThat(tab.link("wages")).isVisible();
  }

  @Test
  void theManualNeedsNoToken() {
    Tab tab = CHROMIUM.open(CLUSTER.console());
    assertThat(tab.heading("Sign in")).isVisible();
    tab.link("Manual").click();
    assertThat(tab.heading("Gamut documentation")).isVisible();
  }

  @Test
  void aWrongTokenIsRefused() {
    Tab tab = CHROMIUM.open(CLUSTER.console());
    assertThat(tab.heading("Sign in")).isVisible();
    signIn(tab, "wrong");
    assertThat(tab.alert()).isVisible();
    assertEquals("", tab.faults());
  }
}
