package dev.gamut.tutorial.demo;

import dev.gamut.base.Defect;
import dev.gamut.base.NodeId;
import dev.gamut.base.PartitionId;
import dev.gamut.base.Text;
import dev.gamut.cli.ExitCode;
import dev.gamut.cli.Main;
import dev.gamut.cli.OutputWriter;
import dev.gamut.cli.SampleData;
import dev.gamut.cli.local.ScratchCluster;
import dev.gamut.client.ClientOptions;
import dev.gamut.client.Gamut;
import dev.gamut.client.GamutException;
import dev.gamut.client.PerItem;
import dev.gamut.client.ReadOptions;
import dev.gamut.client.ReadResult;
import dev.gamut.client.Table;
import dev.gamut.client.WriteResult;
import dev.gamut.client.core.Call;
import dev.gamut.client.core.Reply;
import dev.gamut.iosystem.program.ExternalPrograms.Folders;
import dev.gamut.model.Key;
import dev.gamut.model.PartitionDescriptor;
import dev.gamut.simulation.cluster.ClusterRun;
import dev.gamut.simulation.cluster.LinearizabilityFailure;
import dev.gamut.tutorial.demo.DemoCommand.Narrator;
import dev.gamut.wire.NodeStatus;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/// `gamut demo`.
@Command(
    name = "demo",
    description = {
      "Run a two-minute demonstration of fault tolerance.",
      "",
      "Starts three nodes in a temporary directory and loads 171,075 cities. It then kills"
          + " a node while writing to a Raft table and a quorum table, and reads back every"
          + " acknowledged write. Finally, the simulator finds an injected bug and draws a"
          + " timeline of the violation.",
      "",
      "The demo uses real node processes, and does not affect your own cluster."
    },
    footer = {
      "",
      "Examples:",
      "  gamut lab demo",
      "  gamut lab demo --html why.html",
      "",
      "Exit codes: 0 no write was lost and the bug was found; 1 otherwise; 4 the nodes did"
          + " not start."
    })
public final class DemoCommand implements Callable<Integer> {

  @Option(
      names = "--html",
      paramLabel = "FILE",
      description =
          "The file for the timeline of the bug. Default: a new file in the temporary"
              + " directory, which opens in a browser if a display is available.")
  private @Nullable Path html;

  @Spec private CommandSpec spec = CommandSpec.create();

  @Override
  public Integer call() throws IOException, InterruptedException {
    Narrator narrator = new Narrator(spec.commandLine().getOut());
    narrator.say(
        "Three nodes on this machine, in a temporary directory. $ marks commands that you"
            + " can run.");
    Path folder = Files.createTempDirectory("gamut-demo");
    boolean isWhole;
    try {
      isWhole = onCluster(narrator, folder.resolve("cluster"));
    } finally {
      Folders.delete(folder);
    }
    boolean isFound = new PlantedDefect(narrator, html).find();
    narrator.say("");
    narrator.say(
        "Next: start a persistent cluster with `gamut local up`, and see"
            + " docs/tutorials/quickstart.md.");
    return (isWhole && isFound ? ExitCode.DONE : ExitCode.REFUSED).code();
  }

  private boolean onCluster(Narrator narrator, Path data) throws IOException, InterruptedException {
    narrator.step("Start three nodes");
    narrator.shown("gamut local up");
    long begin = System.nanoTime();
    try (ScratchCluster cluster = ScratchCluster.start(data)) {
      narrator.say(
          Text.format("The cluster is ready after %.1f s.", (System.nanoTime() - begin) / 1e9));
      narrator.useCluster(data);
      load(narrator);
      String[] addresses =
          cluster.cluster().nodes().stream()
              .map(node -> node.member().host() + ":" + node.member().framePort())
              .toArray(String[]::new);
      ClientOptions options = ClientOptions.of(addresses).withLoopNotices(false);
      try (Gamut gamut = Gamut.connect(options)) {
        return new KilledNode(narrator, gamut).show();
      }
    }
  }

  private static void load(Narrator narrator) {
    narrator.step("Create a table and import 171,075 cities");
    narrator.run("table", "create", "cities", "--partition-by", "range");
    Path cities = SampleData.cities();
    if (cities == null) {
      narrator.say(Text.format("%s was not found, so the import is skipped.", SampleData.CITIES));
      return;
    }
    narrator.run("import", "cities", cities.toString(), "--key", "id");
    narrator.run("scan", "cities", "--prefix", "IS-", "--limit", "2");
  }

  /// Plants a defect in the nodes, lets the simulator find it, and draws what it did.
  static final class PlantedDefect {
    private static final int SEEDS_MAX = 60;

    private final Narrator narrator;
    private final @Nullable Path html;

    /// @param html where to draw; null for a new file, which is shown
    PlantedDefect(Narrator narrator, @Nullable Path html) {
      this.narrator = narrator;
      this.html = html;
    }

    /// Returns whether it was found.
    boolean find() throws IOException {
      narrator.step("Find an injected bug with the simulator");
      narrator.say(
          "The bug: when a client retries a write because the response was lost, the write"
              + " is");
      narrator.say("applied a second time, overwriting later writes.");
      narrator.say(
          "The simulator runs whole clusters on virtual time, with faults generated from a"
              + " seed:");
      narrator.shown("gamut lab simulate --stop-at-first");
      Defect.plant(EnumSet.of(Defect.IGNORE_OUTCOMES));
      try {
        for (int seed = 1; seed <= SEEDS_MAX; seed++) {
          LinearizabilityFailure failure = ClusterRun.forDuplicateWrites(seed).run().misorder();
          if (failure != null) {
            narrator.say(Text.format("Found by seed %d: %s", seed, failure.rule()));
            draw(failure);
            return true;
          }
        }
      } finally {
        Defect.plant(EnumSet.noneOf(Defect.class));
      }
      narrator.say(Text.format("The bug was not found in %d seeds.", SEEDS_MAX));
      return false;
    }

    private void draw(LinearizabilityFailure failure) throws IOException {
      Path file = html == null ? Files.createTempFile("gamut-why-", ".html") : html;
      OutputWriter.write(file, failure.html());
      narrator.say("Timeline of the operations that are not linearizable: " + file);
      if (html == null) {
        open(file);
      }
    }

    /// In a browser, where there is a screen.
    private static void open(Path file) throws IOException {
      boolean isMac = System.getProperty("os.name", "").toLowerCase(Locale.ROOT).contains("mac");
      boolean hasScreen =
          System.getenv("DISPLAY") != null || System.getenv("WAYLAND_DISPLAY") != null;
      Path opener = Path.of("/usr/bin", isMac ? "open" : "xdg-open");
      if ((isMac || hasScreen) && Files.isExecutable(opener)) {
        new ProcessBuilder(List.of(opener.toString(), file.toString()))
            .redirectErrorStream(true)
            .redirectOutput(ProcessBuilder.Redirect.DISCARD)
            .start();
      }
    }
  }

  /// Says what happens, line by line, and runs commands as a user would type them.
  static final class Narrator {
    private final PrintWriter out;
    private int steps;
    private @Nullable Path data;

    Narrator(PrintWriter out) {
      this.out = out;
    }

    void step(String title) {
      steps++;
      say("");
      out.println(steps + ". " + title);
    }

    void say(String line) {
      out.println(line.isEmpty() || steps == 0 ? line : "   " + line);
      out.flush();
    }

    /// A command as its user would type it.
    void shown(String command) {
      say("$ " + command);
    }

    /// Commands from here on are for this cluster.
    void useCluster(Path folder) {
      data = folder;
    }

    /// Runs a command, and returns whether it succeeded.
    boolean run(String... arguments) {
      shown("gamut " + String.join(" ", arguments));
      List<String> all = new ArrayList<>(List.of(arguments));
      if (data != null) {
        all.addAll(List.of("--data", data.toString()));
      }
      String[] array = all.toArray(String[]::new);
      return Main.commandLine(out, out, array).execute(array) == 0;
    }
  }

  /// Writes to two tables while the node dies that leads most of one of them, shows what the
  /// writers noticed, and reads everything back.
  static final class KilledNode {
    private static final String ORDERS = "orders";
    private static final String CARTS = "carts";
    private static final long BEFORE_MILLIS = 2_000;
    private static final long AFTER_MILLIS = 4_000;
    private static final long ASK_NANOS = TimeUnit.SECONDS.toNanos(2);

    private final Narrator narrator;
    private final Gamut gamut;

    KilledNode(Narrator narrator, Gamut gamut) {
      this.narrator = narrator;
      this.gamut = gamut;
    }

    /// Returns whether everything is there that was acknowledged.
    boolean show() throws InterruptedException {
      narrator.step("Create two tables with different guarantees");
      narrator.run("table", "create", ORDERS);
      narrator.say("orders uses Raft consensus: every read sees every earlier write.");
      narrator.run("table", "create", CARTS, "--strategy", "leaderless");
      narrator.say("carts uses quorums: any node accepts writes, and there is no leader.");
      WriteLoad orders = new WriteLoad(gamut.table(ORDERS));
      WriteLoad carts = new WriteLoad(gamut.table(CARTS));
      orders.begin();
      carts.begin();
      Thread.sleep(BEFORE_MILLIS);
      kill(orders, carts);
      return readBack(orders, carts);
    }

    private void kill(WriteLoad orders, WriteLoad carts) throws InterruptedException {
      narrator.step("Kill a leader while writing to both tables");
      Leader leader = leader();
      narrator.say(
          Text.format(
              "%s leads %d of the %d partitions of orders. kill -9, as if its power failed:",
              leader.name(), leader.leads(), leader.partitions()));
      long killed = System.nanoTime();
      narrator.run("local", "kill", leader.name());
      Thread.sleep(AFTER_MILLIS);
      long from = killed - TimeUnit.MILLISECONDS.toNanos(BEFORE_MILLIS / 2);
      long to = System.nanoTime();
      orders.end();
      carts.end();
      narrator.say("Writes per 100 ms, starting 1 s before the kill:");
      show(ORDERS, new Timeline(orders.writes(), from, to));
      show(CARTS, new Timeline(carts.writes(), from, to));
      narrator.say("orders waited until a new leader was elected; carts had no leader to lose.");
    }

    private void show(String table, Timeline timeline) {
      narrator.say(
          Text.format(
              "%-7s %s  slowest write %.2f s", table, timeline.draw(), timeline.slowestSeconds()));
    }

    private boolean readBack(WriteLoad orders, WriteLoad carts) {
      narrator.step("Verify that no write was lost");
      int written = orders.acknowledged() + carts.acknowledged();
      int found = orders.found() + carts.found();
      narrator.say(
          Text.format(
              "%,d writes were acknowledged, and %,d of them were read back.", written, found));
      narrator.run("count", "cities");
      return found == written;
    }

    /// The node that leads the most partitions of a table.
    private record Leader(String name, int leads, int partitions) {}

    private Leader leader() {
      var table = Objects.requireNonNull(gamut.catalog().table(ORDERS), ORDERS);
      Set<PartitionId> partitions =
          table.partitions().stream().map(PartitionDescriptor::id).collect(Collectors.toSet());
      TreeMap<Integer, NodeId> byCount = new TreeMap<>();
      if (gamut.send(new Call.GetStatus(ASK_NANOS)).join() instanceof Reply.Statuses(var members)) {
        for (Reply.MemberStatus member : members) {
          byCount.put(leads(member.status(), partitions), member.member().id());
        }
      }
      var most = Objects.requireNonNull(byCount.lastEntry(), "no node is responding");
      return new Leader("n" + most.getValue().value(), most.getKey(), partitions.size());
    }

    private static int leads(
        @org.jspecify.annotations.Nullable NodeStatus status, Set<PartitionId> partitions) {
      List<NodeStatus.ReplicaStatus> replicas = status == null ? List.of() : status.replicas();
      return (int)
          replicas.stream()
              .filter(replica -> partitions.contains(replica.partition()))
              .filter(replica -> replica.role().equals("leader"))
              .count();
    }

    /// Draws how many writes ended in each tenth of a second, and tells how long the slowest took.
    record Timeline(List<WriteLoad.Write> writes, long fromNanos, long toNanos) {
      private static final String BARS = " ▁▂▃▄▅▆▇█";
      private static final long STEP_NANOS = 100_000_000;

      String draw() {
        int[] counts = new int[(int) ((toNanos - fromNanos) / STEP_NANOS)];
        for (WriteLoad.Write write : writes) {
          long step = (write.endedNanos() - fromNanos) / STEP_NANOS;
          if (write.endedNanos() >= fromNanos && step < counts.length) {
            counts[(int) step]++;
          }
        }
        int most = 1;
        for (int count : counts) {
          most = Math.max(most, count);
        }
        StringBuilder text = new StringBuilder();
        for (int count : counts) {
          // Only where nothing was written is nothing drawn.
          int height = count == 0 ? 0 : 1 + (BARS.length() - 2) * count / most;
          text.append(BARS.charAt(Math.min(height, BARS.length() - 1)));
        }
        return text.toString();
      }

      double slowestSeconds() {
        return writes.stream()
                .filter(write -> write.endedNanos() >= fromNanos && write.begunNanos() <= toNanos)
                .mapToLong(write -> write.endedNanos() - write.begunNanos())
                .max()
                .orElse(0)
            / 1e9;
      }
    }

    /// Clients that each write one item after the other to a table, all under keys of their own,
    /// until they are told to end; and what they were told of each.
    static final class WriteLoad {
      private static final int CLIENTS = 8;
      private static final int BATCH = 500;
      private static final long PAUSE_MILLIS = 1;

      private final Table table;
      private final AtomicBoolean isEnded = new AtomicBoolean();
      private final List<Thread> clients = new ArrayList<>();

      /// Guards the two lists.
      private final Object lock = new Object();

      private final List<Write> writes = new ArrayList<>();
      private final List<Key> acknowledged = new ArrayList<>();

      /// A write that was acknowledged.
      record Write(long begunNanos, long endedNanos) {}

      WriteLoad(Table table) {
        this.table = table;
      }

      void begin() {
        for (int i = 0; i < CLIENTS; i++) {
          int client = i;
          clients.add(Thread.ofVirtual().start(() -> work(client)));
        }
      }

      private void work(int client) {
        for (int i = 0; !isEnded.get(); i++) {
          String key = "client" + client + "-" + i;
          long begin = System.nanoTime();
          try {
            if (table.put(key, "item " + i) instanceof WriteResult.Applied) {
              synchronized (lock) {
                writes.add(new Write(begin, System.nanoTime()));
                acknowledged.add(Key.of(key));
              }
            }
            Thread.sleep(PAUSE_MILLIS);
          } catch (GamutException _) {
            // Not written, and its client was told so: nothing that has to be there.
          } catch (InterruptedException _) {
            return;
          }
        }
      }

      void end() throws InterruptedException {
        isEnded.set(true);
        for (Thread client : clients) {
          client.join();
        }
      }

      List<Write> writes() {
        synchronized (lock) {
          return List.copyOf(writes);
        }
      }

      int acknowledged() {
        synchronized (lock) {
          return acknowledged.size();
        }
      }

      /// How many of the acknowledged items are there.
      int found() {
        int found = 0;
        List<Key> keys;
        synchronized (lock) {
          keys = List.copyOf(acknowledged);
        }
        for (int from = 0; from < keys.size(); from += BATCH) {
          List<Key> some = keys.subList(from, Math.min(keys.size(), from + BATCH));
          for (PerItem<ReadResult> item : table.getAll(some, ReadOptions.DEFAULT)) {
            found += item.get().text().isPresent() ? 1 : 0;
          }
        }
        return found;
      }
    }
  }
}
