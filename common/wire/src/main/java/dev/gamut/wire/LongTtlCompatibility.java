package dev.gamut.wire;

import dev.gamut.base.Bytes;
import dev.gamut.base.MalformedException;
import dev.gamut.model.ChangeRecord;
import dev.gamut.model.Item;
import dev.gamut.model.Limits;
import dev.gamut.model.LostValue;
import dev.gamut.model.Value;
import java.util.List;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/// Prevents TTLs above ten years from reaching clients and nodes of release 0.5.0 or earlier, which
/// reject them as malformed. See [dev.gamut.model.Value#hasLongTtl].
public final class LongTtlCompatibility {
  /// The bit of [Envelope#use] by which a client declares that it can read TTLs above ten years.
  /// [OmittedValueCompatibility] relies on it too.
  public static final long READABLE = 1L << 30;

  private LongTtlCompatibility() {}

  /// Returns whether an operation stores a TTL above ten years, which requires cluster version 0.6.
  public static boolean areWrittenBy(Operation operation) {
    return switch (operation) {
      case Operation.Write write -> isStoredBy(write);
      case Operation.OfTransaction(TransactionRequest.Submitted transaction) ->
          transaction.steps().stream().anyMatch(step -> isStoredBy(step.write()));
      case Operation.MigrationOperation(MigrationRequest.Adopt adopt) ->
          adopt.items().stream().anyMatch(each -> areIn(each.item()));
      default -> false;
    };
  }

  private static boolean isStoredBy(Operation.@Nullable Write write) {
    Value value = write == null ? null : write.carriedValue();
    return value != null && value.hasLongTtl();
  }

  private static boolean areIn(@Nullable Item item) {
    return item != null && item.siblings().stream().anyMatch(each -> each.value().hasLongTtl());
  }

  /// Returns a result in a form that the request's client can read.
  public static Result readable(Result result, Request request) {
    if ((request.envelope().use() & READABLE) != 0
        || request.operation() instanceof Operation.ScanStored) {
      return result;
    }
    return switch (result) {
      case Result.Found(Item item) -> areIn(item) ? new Result.Found(limit(item)) : result;
      case Result.Page page -> limit(page);
      case Result.ReplicaPage of ->
          new Result.ReplicaPage(limit(of.page()), of.known(), of.isSettled());
      case TrackedChanges of ->
          new TrackedChanges(of.state(), limit(of.page()), of.position(), of.isSettled());
      case Result.Matches of ->
          new Result.Matches(
              map(of.items(), LongTtlCompatibility::limit), of.next(), of.examined());
      case Result.ChangesResult of ->
          new Result.ChangesResult(
              map(of.records(), LongTtlCompatibility::limit), of.next(), of.isGone());
      case Result.ConflictsResult of ->
          new Result.ConflictsResult(
              map(of.conflicts(), LongTtlCompatibility::limit),
              of.below(),
              of.dropped(),
              of.droppedMillis());
      default -> result;
    };
  }

  private static <T> List<T> map(List<T> all, UnaryOperator<T> change) {
    return all.stream().map(change).toList();
  }

  private static Item.Sibling limit(Item.Sibling sibling) {
    long millis = Math.min(sibling.value().ttlMillis(), Limits.TTL_MILLIS_MAX);
    return new Item.Sibling(sibling.version(), sibling.value().withTtl(millis), sibling.name());
  }

  private static Item limit(Item item) {
    return areIn(item)
        ? new Item(map(item.siblings(), LongTtlCompatibility::limit), item.context())
        : item;
  }

  private static Result.Page limit(Result.Page page) {
    return new Result.Page(
        map(page.items(), each -> new Result.EncodedItem(each.encodedKey(), limit(each.item()))),
        page.next());
  }

  private static Result.Match limit(Result.Match match) {
    return new Result.Match(match.entry(), match.encodedKey(), limit(match.item()));
  }

  private static Result.ConflictEntry limit(Result.ConflictEntry entry) {
    LostValue value = entry.value();
    return new Result.ConflictEntry(
        entry.millis(), new LostValue(value.encodedKey(), limit(value.lost()), value.winner()));
  }

  private static ChangeRecord.ItemChange limit(ChangeRecord.ItemChange change) {
    Item before = change.before();
    Item after = change.after();
    return new ChangeRecord.ItemChange(
        change.encodedKey(),
        before == null ? null : limit(before),
        after == null ? null : limit(after));
  }

  private static Result.EncodedChange limit(Result.EncodedChange encoded) {
    try {
      ChangeRecord record = ChangeRecord.decode(encoded.record());
      if (record.changes().stream().noneMatch(it -> areIn(it.before()) || areIn(it.after()))) {
        return encoded;
      }
      List<ChangeRecord.ItemChange> changes = map(record.changes(), LongTtlCompatibility::limit);
      Bytes limited =
          new ChangeRecord(record.time(), changes, record.hasMore(), record.seen()).encode();
      return new Result.EncodedChange(encoded.position(), limited);
    } catch (MalformedException unused) {
      // The client reports the damaged record.
      return encoded;
    }
  }
}
