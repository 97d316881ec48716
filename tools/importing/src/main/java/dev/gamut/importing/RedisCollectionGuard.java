package dev.gamut.importing;

import dev.gamut.base.Bytes;
import dev.gamut.client.core.Call;
import dev.gamut.client.core.Failure;
import dev.gamut.client.core.PageRequest;
import dev.gamut.client.core.ReadTerms;
import dev.gamut.client.core.Reply;
import dev.gamut.client.core.ScanRange;
import dev.gamut.client.snapshot.ClusterClient;
import dev.gamut.importing.ImportRun.Wanted;
import dev.gamut.redis.data.RedisInternalKeys;
import dev.gamut.redis.data.RedisItemFormat;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Protects large Redis collections during an import. Each consists of a header and one internal
/// item per element, which are valid only together.
public final class RedisCollectionGuard implements ImportRun.Target {
  /// The table may hold another state of the same collections, and a mixture would be damaged.
  private static final String HAS_COLLECTIONS =
      "part of a large Redis collection, and the table already has such collections: import the"
          + " file into a new table";

  /// The table's next executor would replay the commit over newer writes.
  private static final String UNFINISHED_COMMIT =
      "part of a large Redis write that was unfinished during the export, so the file may have"
          + " only some of its changes: run a Redis command on the source table, export it again,"
          + " and import that file into a new table";

  private final ImportRun.Target writer;
  private final boolean ifAbsent;
  private final Supplier<CompletableFuture<Reply>> probe;

  /// The table's first internal item before the import; null until the file has such an item.
  private @Nullable CompletableFuture<Reply> existing;

  private volatile boolean hasHeaders;
  private volatile boolean hasElements;

  /// @param ifAbsent whether collections come from [RedisCollectionImporter], which makes them safe
  public RedisCollectionGuard(
      ImportRun.Target writer,
      ClusterClient client,
      String table,
      long timeoutNanos,
      boolean ifAbsent) {
    this.ifAbsent = ifAbsent;
    this.writer = writer;
    ScanRange collections =
        new ScanRange.Sorted(
            RedisInternalKeys.PARTITION_KEY,
            Bytes.utf8("data/"),
            Bytes.utf8(RedisInternalKeys.REGISTRY).prefixEnd());
    Call scan =
        new Call.Scan(table, collections, PageRequest.first(1), ReadTerms.within(timeoutNanos));
    this.probe = () -> client.submit(scan);
  }

  /// Returns whether the file has had a part of a large collection so far.
  public boolean hasCollections() {
    return hasHeaders || hasElements;
  }

  /// Returns whether the file had the key of a collection, but no elements.
  public boolean lacksElements() {
    return hasHeaders && !hasElements;
  }

  static boolean isHeader(Wanted item) {
    return item.values().stream()
        .anyMatch(each -> RedisItemFormat.collectionOf(each.value()) != null);
  }

  private static boolean isPart(Wanted item) {
    return RedisInternalKeys.isInternal(item.key()) || isHeader(item);
  }

  @Override
  public CompletableFuture<List<Reply>> write(List<Wanted> wanted) {
    return rejecting(
        wanted,
        each -> RedisInternalKeys.isOfStagedCommit(each.key()),
        UNFINISHED_COMMIT,
        this::writeData);
  }

  private CompletableFuture<List<Reply>> writeData(List<Wanted> wanted) {
    if (ifAbsent || wanted.stream().noneMatch(RedisCollectionGuard::isPart)) {
      return writer.write(wanted);
    }
    hasHeaders |= wanted.stream().anyMatch(RedisCollectionGuard::isHeader);
    hasElements |= wanted.stream().anyMatch(each -> RedisInternalKeys.isInternal(each.key()));
    if (existing == null || (existing.isDone() && !(existing.join() instanceof Reply.Page))) {
      existing = probe.get();
    }
    return existing.thenCompose(
        reply -> {
          if (!(reply instanceof Reply.Page page)) {
            return CompletableFuture.completedFuture(ImportWriter.each(reply, wanted.size()));
          }
          return page.rows().isEmpty()
              ? writer.write(wanted.stream().map(RedisCollectionGuard::withoutTtl).toList())
              : rejecting(wanted, RedisCollectionGuard::isPart, HAS_COLLECTIONS, writer::write);
        });
  }

  /// Only the header expires, because a client can change its TTL.
  private static Wanted withoutTtl(Wanted item) {
    return RedisInternalKeys.isInternal(item.key())
        ? new Wanted(
            item.key(), item.values().stream().map(each -> each.until(Long.MAX_VALUE)).toList())
        : item;
  }

  /// Rejects the items that pass a test, and writes the others.
  private static CompletableFuture<List<Reply>> rejecting(
      List<Wanted> wanted,
      Predicate<Wanted> isRejected,
      String reason,
      Function<List<Wanted>, CompletableFuture<List<Reply>>> write) {
    Reply rejection = Reply.Failed.of(Failure.Reason.LIMIT, reason);
    return write
        .apply(wanted.stream().filter(isRejected.negate()).toList())
        .thenApply(
            replies -> {
              Iterator<Reply> next = replies.iterator();
              return wanted.stream()
                  .map(each -> isRejected.test(each) ? rejection : next.next())
                  .toList();
            });
  }
}
