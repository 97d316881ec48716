package dev.gamut.commands.bench;

import dev.gamut.base.Bytes;
import dev.gamut.base.Text;
import dev.gamut.bench.mix.MixedLoadRunner;
import dev.gamut.bench.mix.OperationMix;
import dev.gamut.cli.CommandException;
import dev.gamut.cli.TcpClient;
import dev.gamut.client.core.Call;
import dev.gamut.client.core.ReadTerms;
import dev.gamut.client.core.Reply;
import dev.gamut.model.Condition;
import dev.gamut.model.Item;
import dev.gamut.model.Key;
import dev.gamut.model.Limits;
import dev.gamut.model.Outcome;
import dev.gamut.model.PartitionBy;
import dev.gamut.model.Table;
import dev.gamut.model.Value;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import picocli.CommandLine.Option;

/// Items of a benchmark in a table that may hold others: under keys that nobody else has, and in a
/// range table a share of them right behind the start of each partition.
public final class BenchmarkTableTarget implements MixedLoadRunner.Target, AutoCloseable {
  /// In every key and at the start of every value.
  static final String MARK = " gamut-bench ";

  /// How many items to measure with, and how large.
  public static final class ItemOptions {
    @Option(
        names = "--keys",
        paramLabel = "N",
        description = "Number of keys, selected uniformly at random. Default: 10000.")
    public int keys = 10_000;

    @Option(
        names = "--value-size",
        paramLabel = "BYTES",
        description = "Size of each value in bytes. Default: 256.")
    public int valueSize = 256;
  }

  /// The items to measure with.
  ///
  /// @param valueSize bytes of each value
  public record Items(int count, int valueSize) {
    public Items {
      if (count < 1) {
        throw CommandException.usage("--keys is " + count, "Specify 1 or more.");
      }
      if (valueSize < MARK.length() || valueSize > Limits.VALUE_SIZE_MAX) {
        throw CommandException.usage(
            "--value-size is " + valueSize,
            Text.format("Specify %d to %d bytes.", MARK.length(), Limits.VALUE_SIZE_MAX));
      }
    }
  }

  private final TcpClient client;
  private final Table table;
  private final int valueSize;
  private final long timeoutNanos;
  private final byte[] noise = new byte[1 << 16];
  private final List<Key> keys = new ArrayList<>();
  private boolean isFilled;

  /// The message of the latest write that failed.
  private volatile String writeFailure = "";

  public BenchmarkTableTarget(TcpClient client, Table table, Items items, long timeoutNanos) {
    this.client = client;
    this.table = table;
    this.valueSize = items.valueSize();
    this.timeoutNanos = timeoutNanos;
    new SplittableRandom(1).nextBytes(noise);
    List<Bytes> starts = new ArrayList<>(List.of(Bytes.EMPTY));
    if (table.spec().partitionBy() == PartitionBy.RANGE) {
      starts.addAll(table.spec().splitAt());
    }
    for (int i = 0; i < items.count(); i++) {
      Bytes start = starts.get(i % starts.size());
      byte[] tail = Bytes.utf8(MARK + Text.format("%08d", i)).toByteArray();
      byte[] key = java.util.Arrays.copyOf(start.toByteArray(), start.length() + tail.length);
      System.arraycopy(tail, 0, key, start.length(), tail.length);
      keys.add(Key.of(Bytes.wrap(key)));
    }
  }

  @Override
  public CompletableFuture<String> begin(int caller, OperationMix.Kind kind, int number) {
    Key key = keys.get(number);
    Condition condition = condition(kind);
    return switch (kind) {
      case PUT ->
          client
              .submit(new Call.Put(table.name(), key, value(), condition, timeoutNanos))
              .thenApply(this::writeError);
      case DELETE ->
          client
              .submit(new Call.Delete(table.name(), key, condition, timeoutNanos))
              .thenApply(this::writeError);
      case GET -> get(number, ReadTerms.within(timeoutNanos));
    };
  }

  /// Some tables refuse writes without a condition. Which one they get makes no difference to what
  /// they cost, but only one that holds leaves an item to read.
  private Condition condition(OperationMix.Kind kind) {
    if (!table.spec().quorums().conditionalOnly()) {
      return new Condition.Always();
    }
    return kind == OperationMix.Kind.PUT && !isFilled
        ? new Condition.Absent()
        : new Condition.Present();
  }

  /// That a condition does not hold is no error where there has to be one.
  private String writeError(Reply reply) {
    if (reply instanceof Reply.Failed(var failure)) {
      writeFailure = failure.message();
    }
    boolean isDecided =
        table.spec().quorums().conditionalOnly()
            && reply instanceof Reply.Written(Outcome.Rejected _, _);
    return isDecided ? "" : error(reply);
  }

  /// Reads an item as these terms say.
  public CompletableFuture<String> get(int number, ReadTerms terms) {
    return client
        .submit(new Call.Get(table.name(), keys.get(number), terms))
        .thenApply(BenchmarkTableTarget::error);
  }

  private Value value() {
    byte[] bytes = new byte[valueSize];
    byte[] mark = Bytes.utf8(MARK).toByteArray();
    System.arraycopy(mark, 0, bytes, 0, mark.length);
    int length = Math.min(valueSize - mark.length, noise.length);
    int from = (int) Math.floorMod(System.nanoTime(), (long) (noise.length - length + 1));
    System.arraycopy(noise, from, bytes, mark.length, length);
    return Value.bytes(Bytes.wrap(bytes));
  }

  /// What kind of error a reply is; empty for none.
  static String error(Reply reply) {
    return switch (reply) {
      case Reply.Written(Outcome.Applied _, _) -> "";
      case Reply.Written(Outcome.Rejected _, _) -> "rejected without a condition";
      case Reply.Written(Outcome.Unknown(Outcome.Cause cause), _) ->
          "unknown outcome, " + words(cause);
      case Reply.Read(Item item, _) ->
          item == null || isOurs(item) ? "" : "a value that was never written";
      case Reply.Failed(var failure) -> words(failure.reason());
      default -> "an unexpected response";
    };
  }

  private static boolean isOurs(Item item) {
    return item.siblings().stream()
        .allMatch(sibling -> sibling.value().bytes().startsWith(Bytes.utf8(MARK)));
  }

  private static String words(Enum<?> name) {
    return name.name().toLowerCase(Locale.ROOT).replace('_', ' ');
  }

  /// Writes every item once, so that gets find something.
  public void fill() throws InterruptedException {
    String wrong = each(OperationMix.Kind.PUT, Thread.currentThread()::isInterrupted);
    if (Thread.interrupted()) {
      throw new InterruptedException();
    }
    if (!wrong.isEmpty()) {
      throw CommandException.unavailable(
          "cannot write the benchmark items: " + (writeFailure.isEmpty() ? wrong : writeFailure),
          "Specify a table that accepts them, and see `gamut status`.");
    }
    isFilled = true;
  }

  /// Removes every item, even if the thread is interrupted.
  ///
  /// @throws CommandException if items may remain
  @Override
  public void close() {
    String wrong = each(OperationMix.Kind.DELETE, () -> false);
    if (!wrong.isEmpty()) {
      throw CommandException.refused(
          "cannot remove the benchmark items from table " + table.name() + ": " + wrong,
          "Their keys contain '"
              + MARK.strip()
              + "'. Run the command again when `gamut status` reports no problem.");
    }
  }

  /// One operation on every key, a bounded number at once; returns an error, if there was one.
  private String each(OperationMix.Kind kind, BooleanSupplier isCanceled) {
    int width = 256;
    Semaphore places = new Semaphore(width);
    AtomicReference<String> wrong = new AtomicReference<>("");
    try {
      for (int i = 0; i < keys.size() && wrong.get().isEmpty() && !isCanceled.getAsBoolean(); i++) {
        places.acquireUninterruptibly();
        var _ =
            begin(0, kind, i)
                .whenComplete(
                    (error, failure) -> {
                      String said = failure == null ? error : failure.toString();
                      if (!said.isEmpty()) {
                        wrong.set(said);
                      }
                      places.release();
                    });
      }
    } finally {
      // Whoever is interrupted removes the items next: no late write may follow that.
      places.acquireUninterruptibly(width);
    }
    return wrong.get();
  }
}
