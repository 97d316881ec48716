package dev.gamut.cli.local;

import dev.gamut.cli.CommandException;
import dev.gamut.cli.certificate.CertificateFolder;
import dev.gamut.cli.certificate.Holder;
import dev.gamut.server.config.NodeConfigFile;
import dev.gamut.server.config.TlsConfig;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/// Lets the nodes of a local cluster encrypt their connections, with certificates in its folder.
/// Those that run already are restarted twice, one after the other: first they learn to take both
/// kinds of connections, so that each finds the others all the while, and then only encrypted ones.
/// One that was interrupted goes on where it was.
record EncryptionChange(LocalCluster cluster, Consumer<String> progress) {
  /// Before the first start of a node, or between two.
  void prepare(boolean acceptPlain) throws IOException, InterruptedException {
    Path folder = cluster.folder().resolve(CertificateFolder.NAME);
    if (!Files.exists(folder)) {
      progress.accept("creating certificates");
      List<Holder> holders =
          cluster.file().members().stream()
              .map(member -> Holder.node(member.id(), member.host()))
              .toList();
      var _ = CertificateFolder.create(folder, holders, CertificateFolder.DAYS);
    }
    boolean somePlain = !plain(running()).isEmpty();
    for (LocalNode node : cluster.nodes()) {
      if (node.state() == LocalNode.State.STOPPED) {
        cluster.configure(node, LocalTls.of(node, acceptPlain || somePlain));
      }
    }
  }

  /// Once all nodes are started. Returns whether some had to be restarted.
  boolean finish(boolean acceptPlain) throws IOException, InterruptedException {
    List<LocalNode> plain = plain(running());
    restart(plain, true, "also accept encrypted connections");
    List<LocalNode> others = new ArrayList<>();
    for (LocalNode node : running()) {
      TlsConfig tls = NodeConfigFile.read(node.config()).tls();
      if (tls != null && tls.acceptPlain() != acceptPlain) {
        others.add(node);
      }
    }
    String how =
        acceptPlain ? "also accept unencrypted connections" : "accept only encrypted connections";
    restart(others, acceptPlain, how);
    return !(plain.isEmpty() && others.isEmpty());
  }

  private void restart(List<LocalNode> nodes, boolean acceptPlain, String how)
      throws IOException, InterruptedException {
    if (!nodes.isEmpty()) {
      progress.accept("restarting the nodes one at a time so that they " + how);
    }
    for (LocalNode node : nodes) {
      // The others have to do without it.
      cluster.awaitServing(cluster.nodes(), progress);
      Shutdown shutdown = cluster.end(List.of(node), progress);
      cluster.configure(node, LocalTls.of(node, acceptPlain));
      cluster.startAll(List.of(node), progress);
      shutdown.requireClean();
    }
  }

  private List<LocalNode> running() throws IOException {
    List<LocalNode> running = new ArrayList<>();
    for (LocalNode node : cluster.nodes()) {
      if (node.state() == LocalNode.State.PAUSED) {
        throw CommandException.refused(
            node.name() + " is paused, but must be restarted",
            "Resume it first: gamut local resume " + node.name());
      }
      if (node.state() == LocalNode.State.RUNNING) {
        running.add(node);
      }
    }
    return running;
  }

  private static List<LocalNode> plain(List<LocalNode> nodes) throws IOException {
    List<LocalNode> plain = new ArrayList<>();
    for (LocalNode node : nodes) {
      if (NodeConfigFile.read(node.config()).tls() == null) {
        plain.add(node);
      }
    }
    return plain;
  }
}
