package dev.gamut.simulation.backup;

import static java.util.Objects.requireNonNull;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.backup.BackupException;
import dev.gamut.backup.archive.Archiver;
import dev.gamut.backup.read.BackupJob;
import dev.gamut.backup.repository.BackupChunkReader;
import dev.gamut.backup.repository.BackupManifestStore;
import dev.gamut.backup.repository.BackupSelector;
import dev.gamut.backup.repository.BackupSelector.Incomplete;
import dev.gamut.backup.repository.BackupSelector.Selection;
import dev.gamut.backup.repository.BaseBackupFallback;
import dev.gamut.backup.repository.ClusterLineage;
import dev.gamut.backup.repository.Manifest.TableBackup;
import dev.gamut.backup.repository.RestorePoint;
import dev.gamut.backup.restore.NamedRestore;
import dev.gamut.backup.restore.RestoreCalls;
import dev.gamut.backup.restore.RestoreRun;
import dev.gamut.base.Bytes;
import dev.gamut.base.RandomSource;
import dev.gamut.client.core.Call;
import dev.gamut.client.core.ClientConfig;
import dev.gamut.client.core.IndexCall;
import dev.gamut.client.core.ReadTerms;
import dev.gamut.client.core.Reply;
import dev.gamut.client.core.WriteTerms;
import dev.gamut.client.core.call.ClientCore;
import dev.gamut.io.BatonSteps;
import dev.gamut.jobs.TableJobSupervisor;
import dev.gamut.jobs.lease.JobContext;
import dev.gamut.model.Condition;
import dev.gamut.model.IndexSpec;
import dev.gamut.model.Key;
import dev.gamut.model.Outcome;
import dev.gamut.model.TableSpec;
import dev.gamut.model.Value;
import dev.gamut.model.internal.DuplicateValue;
import dev.gamut.node.Node;
import dev.gamut.simulation.cluster.RunReport;
import dev.gamut.simulation.cluster.SimulatedServerCluster;
import dev.gamut.simulation.event.FaultKind;
import dev.gamut.simulation.event.FaultMix;
import dev.gamut.simulation.event.SeededRandom;
import dev.gamut.simulation.nemesis.DamagePolicy;
import dev.gamut.simulation.nemesis.Nemesis;
import dev.gamut.simulation.world.SimulatedMachine;
import dev.gamut.simulation.world.SimulatedProcess;
import dev.gamut.simulation.world.SimulatedWorld;
import dev.gamut.wire.BackupChange;
import dev.gamut.wire.CatalogChange;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/// Backups, restore points and restores of a table whose unique values move between documents,
/// while nodes fail and commands are killed. `-DuniqueBackupSeeds=N` runs more seeds, and
/// `-Dseed=N` others.
final class UniqueIndexBackupTest {
  private static final long SECOND = 1_000_000_000L;
  private static final long TIMEOUT_NANOS = SimulatedCommand.TIMEOUT_NANOS;
  private static final int SEEDS = Integer.getInteger("uniqueBackupSeeds", 2);
  private static final long FIRST = Long.getLong("seed", 1);
  private static final int KEYS = 6;
  private static final String TABLE = "seats";
  private static final String INDEX = "by-seat";

  @Test
  void noSnapshotHasADuplicateAndARestoredTableRejectsOne() {
    for (long seed = FIRST; seed < FIRST + SEEDS; seed++) {
      Scenario scenario = new Scenario(seed);
      assertEquals("", BatonSteps.onVirtualThread(scenario::failure), "seed " + seed);
    }
  }

  private static final class Scenario implements SimulatedServerCluster.Setup {
    private final RandomSource random;
    private final SimulatedWorld world;
    private final SimulatedServerCluster cluster;
    private final SimulatedRepository repository;
    private final SimulatedCommandRunner commands;
    private final List<SimulatedMachine> background = new ArrayList<>();
    private final List<String> snapshots = new ArrayList<>();
    private @Nullable Archiver archiver;
    private int lastSeat;
    private int moves;

    Scenario(long seed) {
      random = new SeededRandom(seed).purpose("unique backups");
      world =
          new SimulatedWorld(
              seed,
              FaultMix.drawn(random).without(FaultKind.CLOCK_JUMPED, FaultKind.CLOCK_STROBED));
      cluster = new SimulatedServerCluster(world, 3, this);
      repository = new SimulatedRepository(world, 0);
      commands = new SimulatedCommandRunner(world);
    }

    @Override
    public void started(SimulatedProcess process, Node node) {
      ClientCore client = new SimulatedCommand(process, config(), 0).core();
      new TableJobSupervisor(
              new JobContext(
                  client::submit,
                  process.loops().getFirst(),
                  process.clock(),
                  process.entropy(),
                  process.machine().name(),
                  3_000,
                  64 << 10))
          .start();
    }

    private ClientConfig config() {
      return ClientConfig.of(cluster.addresses());
    }

    String failure() {
      try {
        createTable();
        takeSnapshots();
        for (String id : snapshots) {
          var _ = savedItems(id);
        }
        restore(snapshots.get(random.below(snapshots.size())));
        return "";
      } catch (IOException | RuntimeException | AssertionError e) {
        return RunReport.describe(e);
      } finally {
        world.end();
      }
    }

    private void createTable() {
      world.takeChances(false);
      cluster.decodeMessages();
      cluster.start();
      world
          .addClient("operator", 1)
          .start(process -> commands.started(new SimulatedCommand(process, config(), 0.01)));
      TableSpec spec =
          random.chance(0.7) ? TableSpec.consensus(TABLE) : TableSpec.singleLeader(TABLE);
      change(new CatalogChange.CreateTable(spec.withPartitions(3).forNodes(3)));
      change(new BackupChange.TrackChanges(true));
      change(
          new CatalogChange.CreateSynchronousIndex(
              TABLE, new IndexSpec(INDEX, List.of("seat")), true));
      commands.run(
          "build the index and fill the table",
          command -> {
            if (!isReady(command)) {
              throw new IOException("the index is being built");
            }
            for (int key = 0; key < KEYS; key++) {
              assertInstanceOf(Outcome.Applied.class, write(command, put(key, newSeat())));
            }
          });
    }

    private void change(CatalogChange change) {
      commands.run("apply " + change, command -> command.restoreCalls().change(change));
    }

    private void takeSnapshots() {
      repeat("writer1", 20, this::moveSeat);
      repeat("writer2", 20, this::moveSeat);
      repeat("backup", 100, this::takeSnapshot);
      world.runFor(2 * SECOND);
      Nemesis nemesis = nemesis();
      nemesis.start();
      world.runFor(4 * SECOND);
      nemesis.heal();
      int count = snapshots.size();
      assertTrue(
          world.runUntil(
              () -> snapshots.size() > count + 2 && moves > 10, world.nowNanos() + 60 * SECOND),
          "liveness: snapshots and writes continue");
      background.forEach(SimulatedMachine::retire);
      assertTrue(snapshots.stream().anyMatch(id -> select(id).isPoint()));
    }

    private Nemesis nemesis() {
      return new Nemesis(
          world,
          new Nemesis.Targets(
              cluster.machines(),
              List.of(),
              () -> cluster.machines().getFirst(),
              DamagePolicy.nobody()));
    }

    private void repeat(String name, long pauseMillisMax, SimulatedCommand.Work work) {
      background.add(world.addClient(name, 1));
      background
          .getLast()
          .start(
              process -> {
                SimulatedCommand command = new SimulatedCommand(process, config(), 0);
                command
                    .platform()
                    .start(
                        () -> {
                          while (process.isAlive()) {
                            var _ = command.attempt(work);
                            command.sleep(random.between(1, pauseMillisMax));
                          }
                        });
              });
    }

    /// Swaps two seats in a transaction, or hands one over in two puts, of which a snapshot must
    /// not have only the second.
    private void moveSeat(SimulatedCommand command) throws IOException, InterruptedException {
      int from = random.below(KEYS);
      int to = (from + 1 + random.below(KEYS - 1)) % KEYS;
      Call.Put take = put(to, read(command, from));
      Call move = take;
      if (random.chance(0.5)) {
        List<Call.Part> swap =
            List.of(Call.Part.of(take), Call.Part.of(put(from, read(command, to))));
        move = new Call.Transact(swap, WriteTerms.within(TIMEOUT_NANOS));
      } else {
        var _ = write(command, put(from, newSeat()));
      }
      moves += write(command, move) instanceof Outcome.Applied ? 1 : 0;
    }

    /// Takes a restore point, and sometimes a base backup.
    private void takeSnapshot(SimulatedCommand command) throws IOException, InterruptedException {
      if (archiver == null) {
        String name = ClusterLineage.of(command.catalog()).archive();
        archiver =
            new Archiver(command, name, null, command::currentMillis, command::randomId, 100);
      }
      Archiver points = archiver;
      BackupManifestStore backups = repository.open(command);
      RestorePoint point = points.takePoint(backups.storage(), () -> {});
      if (!snapshots.isEmpty() && isRestorable(point.id())) {
        snapshots.add(point.id());
      }
      if (snapshots.isEmpty() || random.chance(0.4)) {
        BackupJob.Owner owner =
            new BackupJob.Owner() {
              @Override
              public String lastPoint() {
                return point.id();
              }

              @Override
              public long millis() {
                return points.millis();
              }
            };
        BackupJob.Done done =
            new BackupJob(command, command.platform(), backups, BackupJob.Options.DEFAULT, _ -> {})
                .run(owner);
        if (done.manifest().isComplete()) {
          snapshots.add(done.id());
        }
      }
    }

    private boolean isRestorable(String id) {
      try {
        return select(id).missing().isEmpty();
      } catch (BackupException _) {
        return false;
      }
    }

    private Selection select(String id) {
      try {
        return new BackupSelector(repository.inspect(), id, Incomplete.REJECT)
            .forTables(List.of(TABLE), null);
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }

    private Map<Key, Bytes> savedItems(String id) throws IOException {
      Map<Key, Bytes> items = new LinkedHashMap<>();
      new BaseBackupFallback(repository.inspect(), _ -> {})
          .read(
              select(id),
              TABLE,
              (item, _) -> items.put(item.key(), item.values().getFirst().value().bytes()));
      assertEquals(KEYS, Set.copyOf(items.values()).size(), () -> id + " has " + items);
      return items;
    }

    private void restore(String id) throws IOException {
      Selection backup = select(id);
      Map<String, TableBackup> targets =
          Map.of(TABLE, requireNonNull(backup.manifest().table(TABLE)));
      Nemesis nemesis = nemesis();
      nemesis.start();
      world.after(5 * SECOND, nemesis::heal);
      commands.run(
          "restore " + id,
          command -> {
            RestoreCalls calls = command.restoreCalls();
            BackupChunkReader chunks = new BackupChunkReader(repository.open(command).storage());
            RestoreRun run = new RestoreRun(calls, chunks, id, targets, command);
            var _ = new NamedRestore(calls, run, true, false).publish(backup, targets, _ -> {});
            assertTrue(isReady(command), "a table is published with a ready index");
          });
      Map<Key, Bytes> saved = savedItems(id);
      commands.run(
          "write duplicates",
          command -> {
            for (int key = 0; key < KEYS; key++) {
              Value value = read(command, key);
              assertEquals(saved.get(key(key)), value.bytes());
              Outcome outcome = write(command, put(KEYS, value));
              String reason = assertInstanceOf(Outcome.Impossible.class, outcome).why();
              assertEquals(new DuplicateValue(INDEX, key(key)), DuplicateValue.parse(reason));
            }
          });
    }

    private Value newSeat() {
      lastSeat++;
      return new Value(Value.Kind.DOCUMENT, Bytes.utf8("{\"seat\":" + lastSeat + "}"));
    }
  }

  private static boolean isReady(SimulatedCommand command) throws InterruptedException {
    Call status = new IndexCall.GetStatus(TABLE, INDEX, 0, TIMEOUT_NANOS);
    return command.ask(status, Reply.IndexIs.class).status().isReady();
  }

  private static Key key(int number) {
    return Key.of("k" + number);
  }

  private static Value read(SimulatedCommand command, int key) throws InterruptedException {
    Call get = new Call.Get(TABLE, key(key), ReadTerms.within(TIMEOUT_NANOS));
    return requireNonNull(command.ask(get, Reply.Read.class).item()).single().value();
  }

  private static Outcome write(SimulatedCommand command, Call call)
      throws IOException, InterruptedException {
    Outcome outcome = command.ask(call, Reply.Written.class).outcome();
    if (outcome instanceof Outcome.Unknown) {
      throw new IOException("the outcome is unknown");
    }
    return outcome;
  }

  private static Call.Put put(int key, Value value) {
    return new Call.Put(
        TABLE, key(key), value, new Condition.Always(), WriteTerms.within(TIMEOUT_NANOS));
  }
}
