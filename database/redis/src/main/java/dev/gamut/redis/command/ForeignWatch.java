package dev.gamut.redis.command;

import dev.gamut.base.ByteReader;
import dev.gamut.base.ByteWriter;
import dev.gamut.base.Bytes;
import dev.gamut.base.MalformedException;
import dev.gamut.base.Version;
import dev.gamut.client.core.Call;
import dev.gamut.model.Catalog;
import dev.gamut.model.Condition;
import dev.gamut.model.Item;
import dev.gamut.model.Key;
import dev.gamut.model.Limits;
import dev.gamut.model.Table;
import dev.gamut.model.TransactionTables;
import dev.gamut.redis.data.ItemFormat;
import dev.gamut.redis.data.ItemWrite;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// A watched key of another database. If possible, it becomes a condition of the commit.
///
/// @param version [Version#NONE] if the key is missing
/// @param streamDigest see [ItemFormat#streamDigest]
public record ForeignWatch(String table, Bytes key, Version version, Bytes streamDigest) {
  /// Returns whether the key is a stream, whose version also changes when a consumer group reads.
  public boolean isStream() {
    return !streamDigest.isEmpty();
  }

  /// Returns whether the key is unchanged, given its current item or null.
  public boolean matches(Item.@Nullable Sibling item) {
    return isStream()
        ? streamDigest.equals(ItemFormat.streamDigest(item))
        : version.equals(item == null ? Version.NONE : item.version());
  }

  /// Adds the checks of the keys to a commit, unless a transaction cannot include them.
  ///
  /// @param valueBytes of the commit's writes
  /// @return whether they were added
  public static boolean addTo(
      List<Call.Part> parts, List<ForeignWatch> watches, long valueBytes, Catalog catalog) {
    List<Call.Part> checks = watches.stream().map(ForeignWatch::toPart).toList();
    long size = valueBytes;
    for (Call.Part part : Stream.concat(parts.stream(), checks.stream()).toList()) {
      Table table = catalog.table(part.table());
      if (table == null || TransactionTables.fault(table.spec()) != null) {
        return false;
      }
      size += ItemWrite.sizeOf(part.key());
    }
    return watches.stream().noneMatch(ForeignWatch::isStream)
        && size <= Limits.TRANSACTION_SIZE_MAX
        && parts.size() + checks.size() <= Limits.TRANSACTION_KEY_COUNT_MAX
        && parts.addAll(checks);
  }

  private Call.Part toPart() {
    Condition read =
        version.equals(Version.NONE) ? new Condition.Absent() : new Condition.VersionIs(version);
    return new Call.Part(table, Key.of(key), read, null);
  }

  void write(ByteWriter out) {
    version.write(out.text(table).bytes(key));
    out.bytes(streamDigest);
  }

  static ForeignWatch read(ByteReader in) throws MalformedException {
    return new ForeignWatch(in.text(), in.bytes(), Version.read(in), in.bytes());
  }
}
