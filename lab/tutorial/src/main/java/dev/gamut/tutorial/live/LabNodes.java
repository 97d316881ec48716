package dev.gamut.tutorial.live;

import dev.gamut.base.Text;
import dev.gamut.cli.CommandException;
import dev.gamut.cli.local.LocalCluster;
import dev.gamut.cli.local.LocalNode;
import dev.gamut.server.config.SiteLinksFile;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.URI;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/// The nodes of the lab, each of which is a site of its own, and what is done to them. For use by
/// any number of threads; one at a time does something to the nodes.
final class LabNodes {
  private static final int HEALTH_MILLIS_MAX = 1_000;

  /// What a node does, as far as a program beside it can tell.
  enum State {
    SERVING,
    STARTING,
    PAUSED,
    STOPPED;

    String label() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  /// @param sinceMillis when its state, or whether it is cut off, changed last
  record Condition(State state, boolean isCut, long sinceMillis) {
    boolean isAwake() {
      return state == State.SERVING || state == State.STARTING;
    }

    /// Whether its customers can be served by more than it alone.
    boolean isInReach() {
      return state == State.SERVING && !isCut;
    }
  }

  private final LocalCluster cluster;
  private final Map<String, Condition> conditions = new LinkedHashMap<>();
  private final Set<String> cut = new TreeSet<>();
  private long latencyMillis;

  LabNodes(LocalCluster cluster, long nowMillis) {
    this.cluster = cluster;
    for (LocalNode node : cluster.nodes()) {
      conditions.put(node.name(), new Condition(State.SERVING, false, nowMillis));
    }
  }

  /// Their names, which are those of their sites.
  List<String> names() {
    return cluster.nodes().stream().map(LocalNode::name).toList();
  }

  synchronized Map<String, Condition> conditions() {
    return new LinkedHashMap<>(conditions);
  }

  synchronized long latencyMillis() {
    return latencyMillis;
  }

  /// Looks how each node is.
  void look(long nowMillis) throws IOException {
    Map<String, State> found = new HashMap<>();
    for (LocalNode node : cluster.nodes()) {
      found.put(node.name(), stateOf(node));
    }
    synchronized (this) {
      conditions.replaceAll(
          (name, known) -> {
            State state = found.getOrDefault(name, known.state());
            return state == known.state() ? known : new Condition(state, known.isCut(), nowMillis);
          });
    }
  }

  private static State stateOf(LocalNode node) throws IOException {
    return switch (node.state()) {
      case STOPPED -> State.STOPPED;
      case PAUSED -> State.PAUSED;
      case RUNNING -> serves(node) ? State.SERVING : State.STARTING;
    };
  }

  private static boolean serves(LocalNode node) {
    try {
      URI health = URI.create("http://" + node.member().httpAddress() + "/health");
      HttpURLConnection connection = (HttpURLConnection) health.toURL().openConnection();
      connection.setConnectTimeout(HEALTH_MILLIS_MAX);
      connection.setReadTimeout(HEALTH_MILLIS_MAX);
      try {
        return connection.getResponseCode() == HttpURLConnection.HTTP_OK;
      } finally {
        connection.disconnect();
      }
    } catch (IOException _) {
      return false;
    }
  }

  /// Does something to a node, and returns what it was, in words. A [CommandException] says why it
  /// could not be.
  String act(String action, String name, long nowMillis) throws IOException, InterruptedException {
    LocalNode node = cluster.node(name);
    String done =
        switch (action) {
          case "kill" -> {
            require(node, LocalNode.State.STOPPED, false, "is already stopped");
            cluster.kill(node);
            yield "Killed " + node.name();
          }
          case "pause" -> {
            require(node, LocalNode.State.RUNNING, true, "is not running");
            cluster.pause(node);
            yield "Paused " + node.name();
          }
          case "resume" -> {
            require(node, LocalNode.State.PAUSED, true, "is not paused");
            cluster.resume(node);
            yield "Resumed " + node.name();
          }
          case "start" -> {
            require(node, LocalNode.State.STOPPED, true, "is already running");
            cluster.start(node);
            yield "Started " + node.name();
          }
          case "wipe" -> {
            requireOthers(node);
            cluster.wipe(node);
            yield "Wiped " + node.name();
          }
          case "cut" -> {
            connect(node.name(), false, nowMillis);
            yield "Isolated " + node.name();
          }
          case "heal" -> {
            connect(node.name(), true, nowMillis);
            yield "Reconnected " + node.name();
          }
          default ->
              throw CommandException.usage(
                  "unknown action " + action, "See docs/tutorials/fault-tolerance.md.");
        };
    look(nowMillis);
    return done;
  }

  /// The others give a wiped node what it had, and two empty disks of three are too many for them.
  private void requireOthers(LocalNode wiped) {
    for (Map.Entry<String, Condition> other : conditions().entrySet()) {
      if (!other.getKey().equals(wiped.name()) && other.getValue().state() != State.SERVING) {
        throw CommandException.refused(
            Text.format(
                "%s is %s, and is needed to rebuild %s after a wipe",
                other.getKey(), other.getValue().state().label(), wiped.name()),
            "Wait until " + other.getKey() + " is serving.");
      }
    }
  }

  private static void require(
      LocalNode node, LocalNode.State state, boolean isWanted, String otherwise)
      throws IOException {
    if ((node.state() == state) != isWanted) {
      throw CommandException.refused(node.name() + " " + otherwise, "Check the state of the node.");
    }
  }

  private synchronized void connect(String name, boolean isConnected, long nowMillis)
      throws IOException {
    if (isConnected ? !cut.remove(name) : !cut.add(name)) {
      throw CommandException.refused(
          Text.format("%s is %sisolated", name, isConnected ? "not " : "already "),
          "Check the state of the node.");
    }
    writeLinks();
    conditions.put(name, new Condition(condition(name).state(), !isConnected, nowMillis));
  }

  /// Makes all sites so far apart.
  synchronized void delay(long roundTripMillis) throws IOException {
    long before = latencyMillis;
    latencyMillis = roundTripMillis;
    try {
      writeLinks();
    } catch (IllegalArgumentException tooLong) {
      latencyMillis = before;
      throw CommandException.usage(
          String.valueOf(tooLong.getMessage()), "Specify at most 60000 ms.");
    }
  }

  private void writeLinks() throws IOException {
    List<SiteLinksFile.Link> links = new ArrayList<>();
    List<String> sites = names();
    for (int i = 0; i < sites.size(); i++) {
      for (String other : sites.subList(i + 1, sites.size())) {
        String site = sites.get(i);
        boolean isCut = cut.contains(site) || cut.contains(other);
        links.add(new SiteLinksFile.Link(site, other, latencyMillis, isCut));
      }
    }
    new SiteLinksFile(links).write(cluster.folder());
  }

  /// Where nodes that serve answer HTTP, those first that are not cut off.
  synchronized List<String> httpAddresses() {
    return cluster.nodes().stream()
        .filter(node -> condition(node.name()).state() == State.SERVING)
        .sorted(Comparator.comparing(node -> condition(node.name()).isCut()))
        .map(node -> node.member().httpAddress())
        .toList();
  }

  /// The sites from which no other node that runs is reached: what is written there, only they
  /// have.
  synchronized List<String> alone() {
    List<String> alone = new ArrayList<>();
    for (String site : names()) {
      boolean isAlone =
          names().stream()
              .filter(other -> !other.equals(site) && condition(other).isAwake())
              .allMatch(other -> condition(site).isCut() || condition(other).isCut());
      if (isAlone) {
        alone.add(site);
      }
    }
    return alone;
  }

  private Condition condition(String name) {
    return conditions.getOrDefault(name, new Condition(State.STARTING, false, 0));
  }
}
