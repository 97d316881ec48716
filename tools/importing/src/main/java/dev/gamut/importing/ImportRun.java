package dev.gamut.importing;

import dev.gamut.backup.item.ExportedItem;
import dev.gamut.backup.item.ValueWithExpiry;
import dev.gamut.base.Bytes;
import dev.gamut.base.Text;
import dev.gamut.client.core.Failure;
import dev.gamut.client.core.Reply;
import dev.gamut.importing.records.ImportRecord;
import dev.gamut.importing.records.JsonDocuments;
import dev.gamut.model.Item;
import dev.gamut.model.Key;
import dev.gamut.model.Limits;
import dev.gamut.model.Outcome;
import dev.gamut.model.PartitionBy;
import dev.gamut.model.Value;
import dev.gamut.model.internal.DuplicateValue;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Imports records into a table, in batches of which a few are in flight at a time.
///
///     parse    derive the key and value of each record, and check their sizes
///     batch    collect records up to a count and size limit
///     write    send the batch, after waiting for the oldest one if too many are in flight
///     retry    resend with backoff what the cluster cannot accept now, as long as the import makes
///              progress; repeating a write whose outcome is unknown is harmless
///     recheck  resend a record that violates a unique index if the import has since rewritten the
///              document that had its value
///     reject   save a record that cannot be written for a later import ([Rejects]), and report the
///              first few with their line numbers
///
/// The last accepted record of a key wins, because a key is never in two batches in flight. Of its
/// records in one batch, the others are sent only if that one is rejected. The import is not
/// atomic: if it fails, the records already written remain.
public final class ImportRun {
  /// The reply for a record that is deliberately not written.
  static final Reply SKIPPED = Reply.Failed.of(Failure.Reason.LIMIT, "skipped");

  private static final int BATCH = 500;
  private static final int BATCH_BYTES = 4 << 20;
  private static final int UNDER_WAY = 8;
  private static final int SAID_MAX = 10;
  private static final long PAUSE_MILLIS = 100;
  private static final long PAUSE_MILLIS_MAX = 2000;
  private static final Comparator<Line> LINE_ORDER =
      Comparator.comparingLong((Line line) -> line.entry().line())
          .thenComparing(line -> line.wanted().key().encodedKey(PartitionBy.RANGE));

  private final Target writer;
  private final Plan plan;
  private final Rejects rejects;
  private final Consumer<String> say;
  private final long begun = System.nanoTime();
  private final Deque<UnderWay> underWay = new ArrayDeque<>();
  private final Set<Key> keysUnderWay = new HashSet<>();
  private Map<Key, Line> batch = new LinkedHashMap<>();
  private long batchBytes;
  private final DuplicateKeyDetector repeated = new DuplicateKeyDetector();
  private long lines;
  private long undated;
  private long skipped;
  private double share = -1;
  private long progressed = begun;

  /// Also read when the process is told to end.
  private final AtomicLong written = new AtomicLong();

  /// Where the records go.
  public interface Target {
    /// @return a reply for each, in their order
    CompletableFuture<List<Reply>> write(List<Wanted> wanted);
  }

  /// Holds back exported items that must be written after the others.
  public interface Deferral {
    Deferral NONE = (_, _) -> false;

    /// Returns whether it has taken over the item.
    boolean defer(ImportRecord entry, Wanted item) throws IOException;
  }

  /// What a key is to hold.
  ///
  /// @param values several are to be concurrent
  public record Wanted(Key key, List<ValueWithExpiry> values) {}

  /// What is a key, and for how long to go on when nothing gets in.
  ///
  /// @param ttlMillis of records that do not say when they expire; 0 for the table's
  /// @param ifAbsent whether existing keys are skipped, so that the first record of a key wins
  public record Plan(
      String keyField,
      @Nullable String sortField,
      long patienceNanos,
      long ttlMillis,
      boolean ifAbsent) {}

  /// @param others the key's other records in the batch, in the order in which they take the place
  ///   of a rejected one. They all share this queue
  private record Line(Wanted wanted, ImportRecord entry, Deque<Line> others) {}

  /// The records of a batch that were not written.
  ///
  /// @param blocked those that violate a unique index, but may succeed once others are written
  private record Failures(Map<Line, DuplicateValue> blocked, Map<Line, String> rejected) {}

  /// @param share what part of the file was read by then
  private record UnderWay(List<Line> lines, double share, CompletableFuture<List<Reply>> answer) {}

  public ImportRun(Target writer, Plan plan, Rejects rejects, Consumer<String> say) {
    this.writer = writer;
    this.plan = plan;
    this.rejects = rejects;
    this.say = say;
  }

  /// Takes the next record.
  ///
  /// @param read what part of the file has been read; negative if nobody knows
  public void add(ImportRecord entry, double read) throws IOException, InterruptedException {
    add(entry, read, Deferral.NONE);
  }

  public void add(ImportRecord entry, double read, Deferral deferral)
      throws IOException, InterruptedException {
    lines = entry.line();
    ExportedItem item = entry.error().isEmpty() ? ExportedItem.parse(entry.text()) : null;
    if (item != null) {
      undated += item.values().stream().allMatch(ValueWithExpiry::isDated) ? 0 : 1;
      List<ValueWithExpiry> values = item.values().stream().map(this::kept).toList();
      Wanted wanted = new Wanted(item.key(), values);
      if (!deferral.defer(entry, wanted)) {
        add(entry, wanted, read);
      }
      return;
    }
    JsonDocuments.Keyed keyed =
        JsonDocuments.keyOf(entry.text(), plan.keyField(), plan.sortField());
    String name = keyed.key();
    if (name == null || !entry.error().isEmpty()) {
      reject(entry, entry.error().isEmpty() ? keyed.error() : entry.error());
      return;
    }
    String sort = keyed.sort();
    Key key = new Key(Bytes.utf8(name), sort == null ? Bytes.EMPTY : Bytes.utf8(sort));
    Value value = new Value(Value.Kind.DOCUMENT, entry.text());
    add(
        entry,
        new Wanted(key, List.of(ValueWithExpiry.fresh(value.withTtl(plan.ttlMillis())))),
        read);
  }

  private ValueWithExpiry kept(ValueWithExpiry value) {
    if (!value.isDated() && plan.ifAbsent() && plan.ttlMillis() == 0) {
      // The item was permanent, and a second import could not remove the table's TTL from it.
      return value.until(Long.MAX_VALUE);
    }
    return value.isDated() ? value : ValueWithExpiry.fresh(value.value().withTtl(plan.ttlMillis()));
  }

  void add(ImportRecord entry, Wanted wanted, double read)
      throws IOException, InterruptedException {
    String error = error(wanted);
    if (!error.isEmpty()) {
      reject(entry, error);
      return;
    }
    while (keysUnderWay.contains(wanted.key())) {
      settle(underWay.removeFirst());
    }
    Line before = batch.get(wanted.key());
    Line line = new Line(wanted, entry, before == null ? new ArrayDeque<>(0) : before.others());
    if (before == null) {
      batch.put(wanted.key(), line);
    } else if (plan.ifAbsent()) {
      line.others().addLast(line);
    } else {
      line.others().addFirst(before);
      batch.remove(wanted.key());
      batch.put(wanted.key(), line);
    }
    batchBytes += entry.text().length();
    if (batch.size() == BATCH || batchBytes > BATCH_BYTES) {
      send(read);
    }
  }

  private String error(Wanted wanted) {
    if (wanted.key().size() > Limits.KEY_SIZE_MAX) {
      return tooLong("key", wanted.key().size(), Limits.KEY_SIZE_MAX);
    }
    int total = 0;
    for (ValueWithExpiry kept : wanted.values()) {
      int size = kept.value().bytes().length();
      total += size;
      if (size > Limits.VALUE_SIZE_MAX) {
        return tooLong("value", size, Limits.VALUE_SIZE_MAX);
      }
    }
    return total > Item.SIBLING_BYTES_MAX
        ? tooLong("list of siblings", total, Item.SIBLING_BYTES_MAX)
        : "";
  }

  private static String tooLong(String what, int size, int sizeMax) {
    return Text.format(
        "the %s has %,d bytes%s, but the limit is %,d",
        what, size, size >= ImportRecord.SIZE_MAX ? " or more" : "", sizeMax);
  }

  private void send(double read) throws IOException, InterruptedException {
    if (underWay.size() == UNDER_WAY) {
      settle(underWay.removeFirst());
    }
    keysUnderWay.addAll(batch.keySet());
    List<Line> sent = List.copyOf(batch.values());
    underWay.addLast(new UnderWay(sent, read, write(sent)));
    batch = new LinkedHashMap<>();
    batchBytes = 0;
  }

  private CompletableFuture<List<Reply>> write(List<Line> sent) {
    return writer.write(sent.stream().map(Line::wanted).toList());
  }

  /// Waits until every record taken so far is answered for.
  public void finish(double read) throws IOException, InterruptedException {
    if (!batch.isEmpty()) {
      send(read);
    }
    while (!underWay.isEmpty()) {
      settle(underWay.removeFirst());
    }
  }

  private void settle(UnderWay sent) throws IOException, InterruptedException {
    Map<Line, String> rejected = new TreeMap<>(LINE_ORDER);
    NavigableMap<Line, DuplicateValue> blocked = new TreeMap<>(LINE_ORDER);
    Set<Key> rewritten = new HashSet<>();
    List<Line> next = sent.lines();
    for (boolean isFirst = true; !next.isEmpty(); isFirst = false) {
      next.forEach(rejected::remove);
      next.forEach(blocked::remove);
      Failures round = writeAll(next, isFirst ? sent.answer() : write(next));
      rejected.putAll(round.rejected());
      blocked.putAll(round.blocked());
      for (Line line : isFirst ? List.<Line>of() : next) {
        if (!round.rejected().containsKey(line)) {
          Key key = line.wanted().key();
          rewritten.add(key);
          blocked.headMap(line).keySet().removeIf(earlier -> earlier.wanted().key().equals(key));
        }
      }
      next =
          round.rejected().keySet().stream()
              .map(it -> it.others().poll())
              .filter(Objects::nonNull)
              .toList();
      if (next.isEmpty() && !plan.ifAbsent()) {
        next = unblocked(blocked, rewritten);
        rewritten.clear();
      }
    }
    for (Map.Entry<Line, String> each : rejected.entrySet()) {
      reject(each.getKey().entry(), each.getValue());
    }
    sent.lines().forEach(line -> keysUnderWay.remove(line.wanted().key()));
    share = sent.share();
  }

  /// Returns each key's last duplicate whose value was in one of the rewritten documents.
  private static List<Line> unblocked(Map<Line, DuplicateValue> blocked, Set<Key> rewritten) {
    Map<Key, Line> last = new LinkedHashMap<>();
    blocked.forEach(
        (line, duplicate) -> {
          if (rewritten.contains(duplicate.existing())) {
            last.put(line.wanted().key(), line);
          }
        });
    return List.copyOf(last.values());
  }

  /// Waits for records, and returns the rejected ones, which include the blocked ones.
  ///
  /// Records are written concurrently, so one can overtake the earlier record that frees its unique
  /// value. Each duplicate is therefore resent once all earlier records have ended, and again
  /// whenever that rewrites the document that blocks it.
  private Failures writeAll(List<Line> sent, CompletableFuture<List<Reply>> answer)
      throws InterruptedException {
    Map<Line, DuplicateValue> blocked = new TreeMap<>(LINE_ORDER);
    Failures failures = new Failures(blocked, new TreeMap<>(LINE_ORDER));
    complete(sent, answer, failures);
    List<Line> again = List.copyOf(blocked.keySet());
    while (!again.isEmpty()) {
      again.forEach(blocked::remove);
      complete(again, write(again), failures);
      Set<Key> rewritten = new HashSet<>();
      again.stream()
          .filter(line -> !blocked.containsKey(line))
          .forEach(line -> rewritten.add(line.wanted().key()));
      again =
          blocked.entrySet().stream()
              .filter(each -> rewritten.contains(each.getValue().existing()))
              .map(Map.Entry::getKey)
              .toList();
    }
    blocked.forEach((line, duplicate) -> failures.rejected().put(line, duplicate.reason()));
    return failures;
  }

  /// Retries records until each is written, skipped, or added to `failures`.
  private void complete(List<Line> sent, CompletableFuture<List<Reply>> answer, Failures failures)
      throws InterruptedException {
    List<Line> left = settle(sent, join(answer), failures);
    long pause = PAUSE_MILLIS;
    while (!left.isEmpty()) {
      TimeUnit.MILLISECONDS.sleep(pause);
      int before = left.size();
      left = settle(left, join(write(left)), failures);
      pause = left.size() < before ? PAUSE_MILLIS : Math.min(PAUSE_MILLIS_MAX, 2 * pause);
    }
  }

  /// @return what is to be sent again
  private List<Line> settle(List<Line> sent, List<Reply> replies, Failures failures) {
    List<Line> again = new ArrayList<>();
    Reply obstacle = null;
    for (int i = 0; i < sent.size(); i++) {
      Line line = sent.get(i);
      Reply reply = replies.get(i);
      if (reply instanceof Reply.Written(Outcome.Applied _, _)) {
        countWritten(line);
        progressed = System.nanoTime();
      } else if (reply.equals(SKIPPED)) {
        skipped += 1 + line.others().size();
        progressed = System.nanoTime();
      } else if (reply instanceof Reply.Written(Outcome.Impossible(_, String reason), _)) {
        progressed = System.nanoTime();
        DuplicateValue duplicate = DuplicateValue.parse(reason);
        if (duplicate == null) {
          failures.rejected().put(line, reason);
        } else {
          failures.blocked().put(line, duplicate);
        }
      } else if (isPassing(reply)) {
        again.add(line);
        obstacle = reply;
      } else if (isForThisOneOnly(reply)) {
        failures.rejected().put(line, ((Reply.Failed) reply).failure().message());
      } else {
        throw new ImportException(reply);
      }
    }
    if (obstacle != null && System.nanoTime() - progressed > plan.patienceNanos()) {
      throw new ImportException(obstacle);
    }
    return again;
  }

  /// Counts a written record, and the other records of its key that it made unnecessary.
  private void countWritten(Line line) {
    if (plan.ifAbsent()) {
      var _ = written.incrementAndGet();
      skipped += line.others().size();
      return;
    }
    var _ = written.addAndGet(1L + line.others().size());
    for (Line earlier : line.others().reversed()) {
      repeated.add(line.wanted().key(), earlier.entry().line());
    }
    line.others().clear();
    repeated.add(line.wanted().key(), line.entry().line());
  }

  /// Whether it may go better later. Repeating what was perhaps written does no harm.
  private static boolean isPassing(Reply reply) {
    return switch (reply) {
      case Reply.Written(Outcome outcome, _) -> !(outcome instanceof Outcome.Applied);
      case Reply.Failed(Failure failure) ->
          failure.reason() == Failure.Reason.UNAVAILABLE
              || failure.reason() == Failure.Reason.OVERLOADED;
      default -> false;
    };
  }

  private static boolean isForThisOneOnly(Reply reply) {
    return reply instanceof Reply.Failed(Failure failure)
        && failure.reason() == Failure.Reason.LIMIT;
  }

  void reject(ImportRecord entry, String reason) throws IOException {
    rejects.add(entry);
    if (rejects.count() <= SAID_MAX) {
      say.accept("line " + entry.line() + ": " + reason);
    } else if (rejects.count() == SAID_MAX + 1) {
      say.accept("further rejected lines are not shown");
    }
  }

  private static List<Reply> join(CompletableFuture<List<Reply>> answer)
      throws InterruptedException {
    try {
      return answer.get();
    } catch (ExecutionException broken) {
      throw new IllegalStateException("the client broke", broken.getCause());
    }
  }

  public long lines() {
    return lines;
  }

  /// Records that replaced others of this file.
  public DuplicateKeyDetector repeated() {
    return repeated;
  }

  /// Exported items that do not say when they expire: earlier releases did not write "never".
  public long undated() {
    return undated;
  }

  void skip() {
    skipped++;
  }

  long rejected() {
    return rejects.count();
  }

  public long skipped() {
    return skipped;
  }

  public long written() {
    return written.get();
  }

  public double seconds() {
    return Math.max(1e-9, (System.nanoTime() - begun) / 1e9);
  }

  /// A bar, if the end is known, the count and the rate, all of what is written.
  public String progress() {
    String bar = "";
    if (share >= 0) {
      int full = (int) (share * 20);
      bar = Text.format("[%s%s] %3.0f %%  ", "#".repeat(full), "-".repeat(20 - full), share * 100);
    }
    return bar + Text.format("%,d records, %,.0f/s", written.get(), written.get() / seconds());
  }

  /// Saves rejected lines in their original form, so that they can be corrected and imported like
  /// the input. The file is created for the first of them. Thread-safe.
  public static final class Rejects implements AutoCloseable {
    private final Path file;
    private final Bytes head;
    private final Function<ImportRecord, Bytes> form;
    private final Function<IOException, RuntimeException> writeFailure;
    private @Nullable OutputStream out;
    private long count;

    /// @param head precedes the first rejected line
    /// @param form formats a rejected record, including its line terminator
    /// @param writeFailure returns the exception to throw if the open file cannot be written
    public Rejects(
        Path file,
        Bytes head,
        Function<ImportRecord, Bytes> form,
        Function<IOException, RuntimeException> writeFailure)
        throws IOException {
      this.writeFailure = writeFailure;
      this.file = file;
      this.head = head;
      this.form = form;
      Files.deleteIfExists(file);
    }

    synchronized void add(ImportRecord rejected) throws IOException {
      OutputStream to = out;
      if (to == null) {
        to = new BufferedOutputStream(Files.newOutputStream(file));
        out = to;
        write(to, head);
      }
      write(to, form.apply(rejected));
      count++;
    }

    private void write(OutputStream to, Bytes bytes) {
      try {
        to.write(bytes.array(), bytes.offset(), bytes.length());
      } catch (IOException broken) {
        throw writeFailure.apply(broken);
      }
    }

    public synchronized long count() {
      return count;
    }

    @Override
    public synchronized void close() throws IOException {
      if (out != null) {
        try {
          out.close();
        } catch (IOException broken) {
          throw writeFailure.apply(broken);
        }
      }
    }
  }
}
