package dev.gamut.cli.local;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import dev.gamut.cli.local.ServeCommand.NodeJvm;
import dev.gamut.io.Credentials;
import dev.gamut.server.config.TlsConfig;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class LocalTlsTest {
  @TempDir private Path folder = Path.of("replaced");

  private LocalCluster cluster(String name) throws IOException {
    ClusterFile file =
        new ClusterFile("00c0ffee00c0ffee", ClusterFile.membersFrom(7400, 3), 1, 256);
    return LocalCluster.create(
        Files.createDirectories(folder.resolve(name)), file, new NodeJvm(List.of(), NodeJvm.NODE));
  }

  private TlsConfig tls(String cluster, String node, boolean acceptPlain) {
    return new TlsConfig(folder.resolve(cluster).resolve("certificates/" + node), acceptPlain);
  }

  @Test
  void aNodeWhoseFolderWasEmptiedStaysAsSecureAsTheOthers() throws IOException {
    LocalCluster cluster = cluster("a");
    assertNull(LocalTls.of(cluster.node("n2"), cluster.nodes()));
    cluster.configure(cluster.node("n3"), LocalTls.of(cluster.node("n3"), true));
    assertEquals(tls("a", "n2", true), LocalTls.of(cluster.node("n2"), cluster.nodes()));
  }

  @Test
  void certificatesAreFoundAgainInAFolderThatWasCopied() throws IOException {
    LocalCluster cluster = cluster("a");
    cluster.configure(cluster.node("n1"), LocalTls.of(cluster.node("n1"), false));
    LocalCluster copy = cluster("b");
    Files.createDirectories(copy.node("n1").folder());
    Files.copy(cluster.node("n1").config(), copy.node("n1").config());
    assertEquals(tls("b", "n1", false), LocalTls.of(copy.node("n1"), copy.nodes()));
  }

  @Test
  void aFolderThatAnOperatorHasChosenStays() throws IOException {
    LocalCluster cluster = cluster("a");
    TlsConfig own = new TlsConfig(folder.resolve("own"), false);
    cluster.configure(cluster.node("n1"), own);
    assertEquals(own, LocalTls.of(cluster.node("n1"), cluster.nodes()));
  }

  @Test
  void commandsEncryptOnceAllNodesTakeThat() throws IOException {
    LocalCluster cluster = cluster("a");
    Path administrator = Files.createDirectories(folder.resolve("a/certificates/admin"));
    for (LocalNode node : cluster.nodes()) {
      assertNull(cluster.credentials());
      cluster.configure(node, null);
    }
    for (LocalNode node : cluster.nodes()) {
      assertNull(cluster.credentials());
      cluster.configure(node, LocalTls.of(node, true));
    }
    assertEquals(Credentials.in(administrator.toString()), cluster.credentials());
  }
}
