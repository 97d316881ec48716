package dev.gamut.simulation.workload.table;

import dev.gamut.base.Invariant;
import dev.gamut.base.RandomSource;
import dev.gamut.base.Text;
import dev.gamut.client.core.Call;
import dev.gamut.client.core.PageRequest;
import dev.gamut.client.core.ReadTerms;
import dev.gamut.client.core.Reply;
import dev.gamut.client.core.SessionMarks;
import dev.gamut.client.core.TableBoundCall;
import dev.gamut.client.core.WriteTerms;
import dev.gamut.model.Condition;
import dev.gamut.model.IndexRange;
import dev.gamut.model.IndexSpec;
import dev.gamut.model.Key;
import dev.gamut.model.Level;
import dev.gamut.model.Outcome;
import dev.gamut.model.SessionToken;
import dev.gamut.model.TableSpec;
import dev.gamut.model.Value;
import dev.gamut.simulation.workload.BackgroundWorkers;
import dev.gamut.simulation.workload.BasicWorkload;
import dev.gamut.simulation.workload.LogicalProcess;
import dev.gamut.wire.CatalogChange;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Checks global indexes by querying for documents that only this process writes. Each must be
/// found under the value that the session wrote last, and under no other.
///
/// Each client keeps the index, too, as the nodes do, and leaves it to others now and then while
/// writes of it are under way. Now and then one of them drops it and makes another one, by another
/// field and mostly under the same name.
///
/// In a focused run, half of these indexes are built like that of a large table: in many pages,
/// during writes, and by several workers in succession.
public final class GlobalIndexUser extends LogicalProcess {
  private static final String TABLE = "indexed";
  private static final List<String> FIELDS = List.of("group", "twin");
  private static final int GROUPS = 3;
  private static final int KEYS = 3;
  private static final int KEYS_IN_BUILD = 8;
  private static final long LEASE_MILLIS = 1_500;
  private static final long PAUSE_NANOS_MAX = 300 * MILLI;
  private static final long PAGE_DELAY_NANOS_MAX = 200 * MILLI;

  /// Workers look for new indexes every two seconds.
  private static final long BUILD_START_NANOS = 2_500 * MILLI;

  /// The index as all clients of a run know it.
  public static final class SharedIndex {
    private String name = "by-group";
    private int made;
    private boolean hasSmallPages;

    /// Until this time, a build in small pages is presumed to be in progress.
    private long buildingUntilNanos;

    /// Null while somebody changes it.
    private @Nullable IndexSpec now;

    /// The next one: under the same name if the one before is certainly gone.
    private IndexSpec next(boolean isGone) {
      name = isGone ? name : "by-group" + made;
      String field = FIELDS.get(made++ % FIELDS.size());
      return new IndexSpec(name, List.of(field)).with(IndexSpec.Scope.GLOBAL);
    }
  }

  private final SharedIndex index;
  private final SessionMarks session = new SessionMarks(SessionToken.EMPTY);
  private final TableSpec table;
  private final String name;
  private final BackgroundWorkers workers;

  /// The group of each document whose last write is known. Its twin is the next one.
  private final Map<String, Integer> groups = new HashMap<>();

  /// Makes keys that no write can be under way to.
  private int unknown;

  private boolean isAnswered;

  public GlobalIndexUser(Seat seat, TableSpec like, SharedIndex index, RandomSource entropy) {
    super(seat, entropy);
    this.index = index;
    this.table = BasicWorkload.another(TABLE, like).withChanges(Duration.ofHours(1));
    this.name = seat.process().machine().name();
    this.workers = new BackgroundWorkers(seat, entropy, name, LEASE_MILLIS, this::submitForWorker);
  }

  private void submitForWorker(
      Call call, Consumer<Reply> answer, BiConsumer<Call, Consumer<Reply>> client) {
    if (index.hasSmallPages
        && load.isRunning()
        && call instanceof TableBoundCall(var id, Call.Scan scan)
        && scan.table().equals(TABLE)) {
      Call small = new TableBoundCall(id, withSmallPage(scan));
      index.buildingUntilNanos = load.nowNanos() + 2 * PAGE_DELAY_NANOS_MAX;
      later(entropy.between(1, PAGE_DELAY_NANOS_MAX), () -> submitPage(small, answer, client));
    } else {
      client.accept(call, answer);
    }
  }

  private Call.Scan withSmallPage(Call.Scan scan) {
    PageRequest page =
        new PageRequest(1 + entropy.below(3), scan.page().sizeMax(), scan.page().resume());
    return new Call.Scan(scan.table(), scan.range(), page, scan.terms());
  }

  private void submitPage(
      Call scan, Consumer<Reply> answer, BiConsumer<Call, Consumer<Reply>> client) {
    client.accept(scan, answer);
    if (load.isRunning() && entropy.chance(0.25)) {
      workers.restartAfter(entropy.between(1, PAUSE_NANOS_MAX));
    }
  }

  private boolean isBuilding() {
    return load.nowNanos() < index.buildingUntilNanos;
  }

  public void begin() {
    script(this::use);
  }

  private void use() {
    createLocks();
    while (!create(table)) {
      sleep(PAUSE_NANOS_MAX);
    }
    if (index.made == 0) {
      script(() -> createIndex(index.next(true)));
    }
    workers.start();
    while (!isAnswered) {
      IndexSpec now = index.now;
      if (!load.isRunning()) {
        sleep(PAUSE_NANOS_MAX);
        query(entropy.below(GROUPS));
      } else if (now != null && !isBuilding() && entropy.chance(0.03)) {
        script(() -> remake(now));
        write();
      } else if (entropy.chance(0.05)) {
        long nanos = entropy.between(1, 2 * SECOND);
        workers.restartAfter(nanos);
        sleep(nanos);
      } else {
        write();
      }
    }
    workers.stop();
  }

  private void createIndex(IndexSpec wanted) {
    while (!create(TABLE, wanted)) {
      sleep(PAUSE_NANOS_MAX);
    }
    index.now = wanted;
    if (index.hasSmallPages) {
      index.buildingUntilNanos = load.nowNanos() + BUILD_START_NANOS;
    }
  }

  /// Makes it anew by another field, while the workers of the old one may still be at it.
  private void remake(IndexSpec old) {
    index.now = null;
    index.hasSmallPages = load.isFocused() && entropy.chance(0.5);
    Reply reply = change(new CatalogChange.DropIndex(TABLE, old.name()));
    createIndex(index.next(reply instanceof Reply.Changed));
  }

  /// What is wrong at the end; null for nothing.
  public @Nullable String fault() {
    return isAnswered
        ? null
        : "liveness: no query by a global index of " + name + " was answered after the end";
  }

  private void write() {
    sleepUpTo(PAUSE_NANOS_MAX);
    // Separate keys, so that writes after the build do not repair what it missed.
    int number = isBuilding() ? KEYS + entropy.below(KEYS_IN_BUILD) : entropy.below(KEYS);
    String key = name + "-" + number + "-" + unknown;
    int group = entropy.below(GROUPS);
    Value document =
        Value.document(Text.format("{\"group\":\"g%d\",\"twin\":\"g%d\"}", group, twin(group)));
    WriteTerms terms = WriteTerms.within(BasicWorkload.TIMEOUT_NANOS).in(session);
    if (await(new Call.Put(TABLE, Key.of(key), document, new Condition.Always(), terms))
        instanceof Reply.Written(Outcome.Applied _, _)) {
      groups.put(key, group);
      // A query would wait for the build, and so prevent further writes during it.
      if (!isBuilding()) {
        query(entropy.chance(0.5) ? group : entropy.below(GROUPS));
      }
    } else {
      groups.remove(key);
      unknown++;
    }
  }

  private static int twin(int group) {
    return (group + 1) % GROUPS;
  }

  private void query(int group) {
    IndexSpec asked = index.now;
    int made = index.made;
    if (asked == null) {
      return;
    }
    ReadTerms terms =
        new ReadTerms(Level.session(), false, BasicWorkload.TIMEOUT_NANOS).in(session);
    IndexRange range = IndexRange.equalTo(asked.name(), List.of("g" + group));
    if (await(new Call.Query(TABLE, range, PageRequest.first(1_000), terms))
            instanceof Reply.Queried found
        && found.resume() == null
        && index.now != null
        && index.made == made) {
      // A query that has scanned the table does not show that the index is ever built.
      boolean isFromTable = found.reads().isEmpty() && found.knownMillis() != 0;
      isAnswered = !load.isRunning() && !isFromTable;
      judge(asked, group, found);
    }
  }

  private void judge(IndexSpec asked, int group, Reply.Queried found) {
    List<String> keys =
        found.rows().stream().map(row -> row.key().partitionKey().toUtf8()).toList();
    boolean isOfTwins = asked.fields().equals(List.of(FIELDS.getLast()));
    groups.forEach(
        (key, own) ->
            Invariant.check(
                keys.contains(key) == ((isOfTwins ? twin(own) : own) == group),
                "a global index has what a session has written: %s is in group %d, and %s has %s"
                    + " for group %d",
                key,
                own,
                asked,
                keys,
                group));
  }
}
