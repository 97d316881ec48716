package dev.gamut.tutorial.live;

import dev.gamut.base.JsonFields;
import dev.gamut.cli.CommandException;
import dev.gamut.cli.local.LocalCluster;
import dev.gamut.client.ClientOptions;
import dev.gamut.client.Gamut;
import dev.gamut.client.GamutException;
import dev.gamut.tutorial.live.LabNodes.Condition;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Predicate;
import shop.Shop;
import tools.jackson.databind.JsonNode;

/// A shop that runs on a local cluster, what is done to its nodes, and what that does to the shop.
final class Lab implements AutoCloseable, LabServer.Actions {
  private static final long LOOK_MILLIS = 400;
  private static final int ACTIONS_MAX = 100;

  private static final long OPENING_NANOS_MAX = TimeUnit.SECONDS.toNanos(60);

  /// Short, so that a click shows soon.
  static final Duration PATIENCE = Duration.ofSeconds(1);

  /// In the order of the charts: one table per strategy first. Stock and payments are written by
  /// the same transaction as orders, so their charts look alike.
  private static final List<String> TABLES =
      List.of("orders", "carts", "visits", "likes", "sessions", "stock", "payments");

  /// On which the levels are compared.
  private static final String COMPARED = "stock";

  private final LabNodes nodes;

  /// Those of the customers, and those of the shop's staff, which have more time: one in each site.
  private final Map<String, Gamut> clients = new TreeMap<>();

  private final Map<String, Gamut> patient = new TreeMap<>();
  private final LabTables tables;
  private final UnreplicatedShopWrites unshared = new UnreplicatedShopWrites();
  private final ShopRules rules = new ShopRules();
  private final ShopStalenessProbe probe;
  private final ShopCustomers customers;
  private final ShopBackgroundTasks staff;
  private final RequestStorm storm;
  private final CartConflictScenario devices;
  private final Thread watch = Thread.ofVirtual().unstarted(this::watch);

  /// Held by whoever does something to the nodes, which may take a while.
  private final ReentrantLock acting = new ReentrantLock();

  private boolean isClosed;

  private final Deque<Map<String, Object>> actions = new ArrayDeque<>();

  private Lab(LocalCluster cluster, Duration patience) {
    long now = System.currentTimeMillis();
    nodes = new LabNodes(cluster, now);
    String[] addresses =
        cluster.nodes().stream().map(node -> node.member().frameAddress()).toArray(String[]::new);
    ClientOptions options = ClientOptions.of(addresses).withLoopNotices(false);
    Map<String, Shop> shops = new TreeMap<>();
    Map<String, Shop> patientShops = new TreeMap<>();
    for (String site : nodes.names()) {
      Gamut unhurried = cluster.connect(options, site);
      patient.put(site, unhurried);
      patientShops.put(site, shopOf(unhurried));
      Gamut client = cluster.connect(options.withDeadline(patience), site);
      clients.put(site, client);
      shops.put(site, shopOf(client));
    }
    Gamut first = patient.values().iterator().next();
    tables =
        new LabTables(
            TABLES.stream().map(name -> first.table(name).spec()).toList(), nodes.names(), now);
    customers = new ShopCustomers(shops, tables, unshared);
    staff = new ShopBackgroundTasks(patient, patientShops, customers, rules);
    storm = new RequestStorm(patientShops, tables, customers::liked);
    devices = new CartConflictScenario(patientShops, patient);
    probe = new ShopStalenessProbe(clients, tables, this::connectedSite, customers::lastOrder);
  }

  /// Creates the tables that are not there. On a busy machine new nodes take a while to agree.
  private static Shop shopOf(Gamut client) {
    long deadline = System.nanoTime() + OPENING_NANOS_MAX;
    while (true) {
      try {
        return new Shop(client);
      } catch (GamutException.UnavailableException
          | GamutException.OverloadedException
          | GamutException.UnknownOutcomeException failure) {
        if (System.nanoTime() - deadline > 0) {
          throw failure;
        }
      }
    }
  }

  /// Returns when the shop is open.
  ///
  /// @param patience for how long customers wait for an answer
  static Lab open(LocalCluster cluster, Duration patience) {
    Lab lab = new Lab(cluster, patience);
    try {
      lab.staff.begin(lab::connectedSite, lab::isCalm);
      lab.customers.come();
      lab.probe.begin(COMPARED);
      lab.watch.start();
      return lab;
    } catch (RuntimeException failure) {
      lab.close();
      throw failure;
    }
  }

  LabNodes nodes() {
    return nodes;
  }

  private void watch() {
    try {
      while (true) {
        TimeUnit.MILLISECONDS.sleep(LOOK_MILLIS);
        try {
          nodes.look(System.currentTimeMillis());
          unshared.update(nodes.alone(), isCalm() && rules.isShared());
        } catch (IOException _) {
          // A process that ends between two looks at it: the next one finds it gone.
        }
      }
    } catch (InterruptedException _) {
      // The lab ends.
    }
  }

  private boolean isCalm() {
    return nodes.conditions().values().stream().allMatch(Condition::isInReach);
  }

  private List<String> sites(Predicate<Condition> wanted) {
    return nodes.conditions().entrySet().stream()
        .filter(node -> wanted.test(node.getValue()))
        .map(Map.Entry::getKey)
        .toList();
  }

  /// The first that the others are in reach of.
  private String connectedSite() {
    List<String> connected = sites(Condition::isInReach);
    return connected.isEmpty() ? nodes.names().getFirst() : connected.getFirst();
  }

  @Override
  public void act(JsonNode request) throws IOException, InterruptedException {
    String action = request.path("action").asString("");
    String node = request.path("node").asString("");
    acting.lockInterruptibly();
    try {
      if (isClosed) {
        throw CommandException.unavailable("the lab is shutting down", "");
      }
      long now = System.currentTimeMillis();
      String text = act(action, node, request, now);
      Object on = node.isEmpty() ? JsonFields.NONE : node;
      note(JsonFields.of("atMillis", now, "node", on, "kind", action, "text", text));
    } finally {
      acting.unlock();
    }
  }

  private String act(String action, String node, JsonNode request, long now)
      throws IOException, InterruptedException {
    return switch (action) {
      case "latency" -> {
        long millis = request.path("millis").asLong(-1);
        nodes.delay(millis);
        yield millis == 0 ? "Removed the latency" : "Added " + millis + " ms latency";
      }
      case "storm" -> {
        storm.begin(now);
        yield "Started the retry storm";
      }
      case "calm" -> {
        storm.close();
        yield "Stopped the retry storm";
      }
      case "devices" -> {
        devices.fill(sites(condition -> condition.state() == LabNodes.State.SERVING));
        yield "Updated one cart on two devices";
      }
      case "merge" -> {
        devices.merge(connectedSite());
        yield "Merged the carts";
      }
      default -> {
        String done = nodes.act(action, node, now);
        if (action.equals("wipe")) {
          unshared.wiped(node);
        }
        unshared.update(nodes.alone(), false);
        yield done;
      }
    };
  }

  private void note(Map<String, Object> action) {
    synchronized (actions) {
      actions.addLast(action);
      if (actions.size() > ACTIONS_MAX) {
        actions.removeFirst();
      }
    }
  }

  /// All that the page shows.
  Map<String, Object> state() {
    long now = System.currentTimeMillis();
    Map<String, Object> state =
        JsonFields.of(
            "timeMillis",
            now,
            "customers",
            customers.count(),
            "latencyMillis",
            nodes.latencyMillis(),
            "load",
            storm.isOn(now) ? "storm" : "calm");
    state.put(
        "nodes",
        nodes.conditions().entrySet().stream()
            .map(node -> LabState.node(node.getKey(), node.getValue(), unshared))
            .toList());
    state.put("tables", tables.all().stream().map(table -> LabState.table(table, now)).toList());
    state.put("rules", rules.toFields(unshared.likes()));
    synchronized (actions) {
      state.put("actions", new ArrayList<>(actions));
    }
    state.put("reads", probe.readings().stream().map(LabState::reading).toList());
    Map<String, Object> seen = devices.toFields();
    if (!seen.isEmpty()) {
      state.put("devices", seen);
    }
    return state;
  }

  /// Returns once nothing is done to the nodes any more, which are ended next.
  @Override
  public void close() {
    acting.lock();
    try {
      isClosed = true;
    } finally {
      acting.unlock();
    }
    watch.interrupt();
    storm.close();
    customers.close();
    staff.close();
    probe.close();
    clients.values().forEach(Gamut::close);
    patient.values().forEach(Gamut::close);
  }
}
