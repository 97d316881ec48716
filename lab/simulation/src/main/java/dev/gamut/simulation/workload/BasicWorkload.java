package dev.gamut.simulation.workload;

import dev.gamut.base.ByteReader;
import dev.gamut.base.Bytes;
import dev.gamut.base.MalformedException;
import dev.gamut.base.RandomSource;
import dev.gamut.checker.history.History;
import dev.gamut.client.core.Call;
import dev.gamut.client.core.ClientConfig;
import dev.gamut.client.core.ScanRange;
import dev.gamut.client.core.call.ClientCore;
import dev.gamut.io.Connection;
import dev.gamut.io.Loop;
import dev.gamut.model.Item;
import dev.gamut.model.Key;
import dev.gamut.model.PartitionBy;
import dev.gamut.model.Receipt;
import dev.gamut.model.StrategyKind;
import dev.gamut.model.TableSpec;
import dev.gamut.simulation.nemesis.ClientNemesis;
import dev.gamut.simulation.nemesis.DirectedFaults;
import dev.gamut.simulation.pairs.CoverageFeature;
import dev.gamut.simulation.workload.LogicalProcess.Seat;
import dev.gamut.simulation.world.SimulatedMachine;
import dev.gamut.simulation.world.SimulatedProcess;
import dev.gamut.simulation.world.SimulatedWorld;
import dev.gamut.wire.CatalogChange;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Runs the basic random load through the production client library, and records its history. It
/// also owns the client machines and the state that all workloads share.
public final class BasicWorkload {
  private static final int FEW_KEYS = 20;
  private static final long SECOND = 1_000_000_000L;
  public static final long TIMEOUT_NANOS = 3 * SECOND;

  private final SimulatedWorld world;
  private final RunParameters shape;
  private final TableSpec table;
  private final WorkloadRecorders records;
  private final RandomSource entropy;
  private final boolean hasAtomicReads;

  /// One worker of each client.
  final Map<SimulatedMachine, ConvergentWorker> rivals = new LinkedHashMap<>();

  private final List<SimulatedMachine> machines = new ArrayList<>();
  private final List<ClientNemesis.Victim> killableClients = new ArrayList<>();
  private List<String> firstAddresses = List.of();
  private final List<String> keys = new ArrayList<>();

  /// The same keys as bytes, and their places in the table.
  private final List<Bytes> encoded = new ArrayList<>();

  private final List<Bytes> encodedKeys = new ArrayList<>();
  private final Set<String> conditionalKeys = new LinkedHashSet<>();
  private Consumer<CatalogChange.MigrationStep> copyListener = _ -> {};
  private final Features features;
  public final WorkloadThrottle throttle;
  public final FinalChecks finalChecks = new FinalChecks();
  private final AcknowledgedWrites acknowledged = new AcknowledgedWrites();

  /// Null before the faulty phase.
  public @Nullable DirectedFaults faults;

  private boolean running = true;
  private boolean areJobsSuspended;
  private boolean areOperatorsPaused;
  private boolean created;
  private long faultyNanos;
  private long values;
  private long calls;
  private long succeeded;
  private long ended;
  private int processes;

  /// The workloads of individual features, which share the clients of the basic load.
  public interface Features {
    /// Starts the workloads that run on the first client only. Precedes its [#startOnEachClient].
    void startOnFirstClient(Seat seat, List<String> addresses, long faultyNanos);

    /// Starts the workloads that run on every client.
    void startOnEachClient(Seat seat, List<String> addresses);

    /// Returns whether the tables that must exist before the faults begin have been created.
    boolean areTablesCreated();
  }

  /// A table beside that of the load which differs from it by its name alone.
  public static TableSpec another(String name, TableSpec like) {
    TableSpec other =
        new TableSpec(
            name,
            like.strategy(),
            like.partitionBy(),
            like.partitionCount(),
            like.replicaCount(),
            like.splitAt(),
            like.quorums());
    long kept = like.changesMillis();
    return kept == 0 ? other : other.withChanges(Duration.ofMillis(kept));
  }

  public BasicWorkload(
      SimulatedWorld world,
      RunParameters shape,
      TableSpec table,
      WorkloadRecorders records,
      Features features) {
    this.world = world;
    this.shape = shape;
    this.table = table;
    this.records = records;
    this.entropy = world.entropy("load");
    boolean hasPaxos = table.strategy() == StrategyKind.LEADERLESS;
    boolean isConditionalOnly = table.quorums().conditionalOnly();
    this.hasAtomicReads =
        world.entropy("levels").below(3) == 0
            && hasPaxos
            && !table.quorums().sloppy()
            && !isConditionalOnly;
    this.features = features;
    this.throttle = new WorkloadThrottle(world, shape);
    RandomSource uses = world.entropy("uses");
    for (int i = 0; i < shape.keys(); i++) {
      Key key = Key.of("k" + i);
      if (isConditionalOnly || (hasPaxos && shape.focus().isConditional(i, uses.below(3) == 1))) {
        conditionalKeys.add("k" + i);
      }
      keys.add("k" + i);
      encoded.add(key.partitionKey());
      encodedKeys.add(key.encodedKey(table.partitionBy()));
    }
  }

  /// Starts the clients for a run that injects faults for `faultyNanos`.
  public void start(List<String> addresses, long faultyNanos) {
    this.faultyNanos = faultyNanos;
    firstAddresses = addresses;
    for (int i = 0; i < shape.clients(); i++) {
      SimulatedMachine machine = world.addClient("c" + (i + 1), 1);
      machines.add(machine);
      int client = i;
      machine.start(process -> boot(process, client == 0, addresses));
    }
  }

  private void boot(SimulatedProcess process, boolean creates, List<String> addresses) {
    Loop loop = process.loops().getFirst();
    ClientConfig config = config(addresses);
    Seat seat =
        new Seat(
            this,
            process,
            LogicalProcess.client(process, config, dialer(process, CoverageFeature.LIBRARY)),
            entropy);
    loop.post(() -> begin(seat, creates, addresses));
    if (shape.hasNodesThatJoin(world)) {
      // Like an application's client, it polls the catalog, or all nodes that it knows could leave.
      loop.post(seat.core()::prepare);
    }
  }

  private ClientConfig config(List<String> addresses) {
    return ClientConfig.of(addresses)
        .withAttemptTimeoutNanos(SECOND / 2)
        .withClientLifetimeMillis(shape.clientLifetimeMillis(world));
  }

  /// Includes the current members, because all of the first nodes may have been removed.
  ClientConfig configForNewClient() {
    return config(
        Stream.concat(firstAddresses.stream(), memberAddresses().stream()).distinct().toList());
  }

  /// Returns the clients that can be killed. Workloads add to the list when they start.
  public List<ClientNemesis.Victim> killableClients() {
    return killableClients;
  }

  /// How a client reaches nodes.
  ///
  /// @param way the interface that its calls come by
  public Connection.Dialer dialer(SimulatedProcess process, CoverageFeature way) {
    return records.pairs().heard(process.dialer(), way);
  }

  /// Returns the addresses of the cluster's current members.
  public List<String> memberAddresses() {
    return records.machines().latest().members().stream().map(member -> member.address()).toList();
  }

  /// Returns whether the main table exists, for which all members must have announced their sites.
  public boolean hasMainTable() {
    return created;
  }

  private void begin(Seat seat, boolean creates, List<String> addresses) {
    if (creates) {
      create(seat.process(), seat.core());
      features.startOnFirstClient(seat, addresses, faultyNanos);
    }
    features.startOnEachClient(seat, addresses);
    for (int i = 0; i < shape.workers(); i++) {
      if (table.strategy().hasQuorums()) {
        new ConvergentWorker(seat).begin();
      } else {
        new LinearizableWorker(seat).begin();
      }
    }
  }

  private void create(SimulatedProcess process, ClientCore core) {
    core.submit(
        new Call.CreateTable(table, TIMEOUT_NANOS),
        reply -> {
          if (LogicalProcess.isThere(reply)) {
            created = true;
            return;
          }
          process
              .loops()
              .getFirst()
              .schedule(
                  process.clock().monotonicNanos() + SECOND / 10, () -> create(process, core));
        });
  }

  public List<SimulatedMachine> machines() {
    return machines;
  }

  public boolean created() {
    return created && features.areTablesCreated();
  }

  /// Lets workloads inject faults of their own.
  public void allowFaults(DirectedFaults allowed) {
    faults = allowed;
  }

  /// Limits the request rate until the faults end.
  public void startThrottling() {
    throttle.startBurst();
  }

  /// Stops operators from starting or canceling operations. Clients continue.
  public void pauseOperators() {
    areOperatorsPaused = true;
  }

  public boolean areOperatorsPaused() {
    return areOperatorsPaused;
  }

  /// Begins nothing more.
  public void stop() {
    running = false;
  }

  public boolean isRunning() {
    return running;
  }

  /// Delays or resumes the calls of [BackgroundWorkers], which keep writing after the load stops.
  public void setJobsSuspended(boolean isSuspended) {
    areJobsSuspended = isSuspended;
  }

  boolean areJobsSuspended() {
    return areJobsSuspended;
  }

  /// Calls of the client: a batch is one, and a page of a scan.
  public long calls() {
    return calls;
  }

  void called() {
    calls++;
  }

  /// Operations on items that took effect or whose condition did not hold; a page of a scan is one.
  public long succeeded() {
    return succeeded;
  }

  public void succeeded(int more) {
    succeeded += more;
  }

  /// Operations that ended, whichever way; a page of a scan is one.
  public long ended() {
    return ended;
  }

  void settled() {
    ended++;
  }

  // What workers draw and record.

  public String table() {
    return table.name();
  }

  public long nowNanos() {
    return world.nowNanos();
  }

  long meanPauseNanos() {
    return SECOND * shape.clients() * shape.workers() / shape.opsPerSecond();
  }

  /// Every operation is a process of its own in the history: one whose outcome is unknown may still
  /// be at it, and those of a batch run at once.
  History.Pending invoke(String key, String function, @Nullable Object argument) {
    return records.history().invoke(++processes, world.nowNanos(), key, function, argument);
  }

  /// Which writes a single-leader table has acknowledged.
  public AcknowledgedWrites acknowledged() {
    return acknowledged;
  }

  /// Returns the next value. Some are so long that their records span sectors, which a crash may
  /// tear.
  ///
  /// @param drawer who writes draws how long it is
  String nextText(RandomSource drawer) {
    long value = ++values;
    String padding = drawer.chance(0.03) ? "-".repeat((int) drawer.between(500, 1_500)) : "";
    return "v" + value + padding;
  }

  public int replicas() {
    return table.replicaCount();
  }

  /// Has somebody told of each step that a table's copy is about to take.
  public void onCopyStep(Consumer<CatalogChange.MigrationStep> listener) {
    copyListener = listener;
  }

  public void copyProceeds(CatalogChange.MigrationStep step) {
    copyListener.accept(step);
  }

  /// Whether the run has a [SimulationFocus]. It then has few workloads, which should repeat their
  /// rare operations quickly.
  public boolean isFocused() {
    return shape.focus() != SimulationFocus.NONE;
  }

  /// Whether copies take the place of tables.
  public boolean isConverted() {
    return shape.isConverted(world);
  }

  /// Returns whether half of the basic load's reads are atomic.
  public boolean hasAtomicReads() {
    return hasAtomicReads;
  }

  /// The site that gave an answer, from 0; the only one where all replicas agree.
  public int siteOf(Receipt receipt) {
    return shape.siteOf(receipt.servedBy());
  }

  Bytes encodedKey(String key) {
    return Key.of(key).encodedKey(table.partitionBy());
  }

  public List<String> keys() {
    return keys;
  }

  /// Returns whether a key of a leaderless table has only conditional writes.
  boolean isConditional(String key) {
    return conditionalKeys.contains(key);
  }

  /// Enters into the history what is left of the keys that it is judged by, as reads.
  ///
  /// @param held by place
  public void readLast(Map<Bytes, Item> held) {
    for (String key : keys) {
      if (isConditional(key)) {
        Item item = held.getOrDefault(encodedKey(key), Item.NOTHING);
        ItemOperationGenerator.Seen seen =
            item.siblings().isEmpty()
                ? ItemOperationGenerator.NOTHING
                : ItemOperationGenerator.Seen.of(item);
        invoke(key, "get", null).ok(seen.value(), seen.token(), world.nowNanos());
      }
    }
  }

  String drawKey() {
    return keys.get(entropy.below(keys.size()));
  }

  /// A range that holds some of the keys; of many keys one, as most scans of a hash table, because
  /// each is a read in the history. Only a range table can be scanned between two keys.
  ScanRange drawRange() {
    if (keys.size() > FEW_KEYS) {
      return new ScanRange.Within(Bytes.utf8(drawKey()), Bytes.EMPTY);
    }
    int dice = entropy.below(3);
    if (dice == 0 && table.partitionBy() == PartitionBy.RANGE) {
      Bytes from = Bytes.utf8(drawKey());
      Bytes to = entropy.chance(0.3) ? null : Bytes.utf8(drawKey() + "~");
      return new ScanRange.Between(from, to);
    }
    return dice == 1
        ? new ScanRange.Prefix(Bytes.utf8("k" + entropy.below(2)))
        : new ScanRange.Prefix(Bytes.utf8("k"));
  }

  /// The keys of a range from a token on, which null is before the first of.
  List<String> keysFrom(ScanRange range, @Nullable Bytes resume) {
    List<String> found = new ArrayList<>();
    for (int i = 0; i < keys.size(); i++) {
      boolean isAhead = resume == null || isAhead(resume, encodedKeys.get(i), true);
      if (isAhead && holds(range, encoded.get(i))) {
        found.add(keys.get(i));
      }
    }
    return found;
  }

  /// Whether a scan that goes on with a token still has a key before it.
  boolean isFrom(Bytes resume, String key) {
    return isAhead(resume, encodedKey(key), false);
  }

  private static boolean holds(ScanRange range, Bytes key) {
    return switch (range) {
      case ScanRange.All _ -> true;
      case ScanRange.Prefix(Bytes prefix) -> key.startsWith(prefix);
      case ScanRange.Between(Bytes from, Bytes to) ->
          key.compareTo(from) >= 0 && (to == null || key.compareTo(to) < 0);
      case ScanRange.Within(Bytes partitionKey, _) -> key.equals(partitionKey);
      case ScanRange.Sorted(Bytes partitionKey, _, _) -> key.equals(partitionKey);
    };
  }

  /// Returns whether a key lies after a token's position.
  ///
  /// @param includesSearched whether to include the ranges that earlier pages found to be empty. A
  ///   scan normally skips them, but reads them again if the partitions have changed
  private static boolean isAhead(Bytes token, Bytes encodedKey, boolean includesSearched) {
    ByteReader in = new ByteReader(token);
    try {
      int format = in.u8();
      in.varint();
      in.i64();
      boolean isSearched = false;
      for (int left = format == 1 ? 0 : in.count(2); left > 0; left--) {
        Bytes from = in.bytes();
        Bytes to = in.bytes();
        isSearched |=
            encodedKey.compareTo(from) >= 0 && (to.isEmpty() || encodedKey.compareTo(to) < 0);
      }
      return (includesSearched || !isSearched) && encodedKey.compareTo(in.rest()) >= 0;
    } catch (MalformedException e) {
      throw new IllegalStateException("a resume token cannot be read", e);
    }
  }
}
