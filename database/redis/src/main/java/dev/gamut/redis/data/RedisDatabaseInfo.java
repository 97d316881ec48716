package dev.gamut.redis.data;

import dev.gamut.model.Catalog;
import dev.gamut.model.Limits;
import dev.gamut.model.SynchronousIndex;
import dev.gamut.model.TableOptions;
import dev.gamut.model.TableSpec;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The properties of a Redis database that commands depend on.
///
/// @param table its specification, or that with which it will be created
/// @param restriction why the database has no ordered executor, with the remedy; null if it has one
/// @param isIndexed whether the table has secondary indexes
/// @param commandBytes the memory that one attempt may use
/// @param uniqueIndexes those from which a collection must not escape by becoming large
public record RedisDatabaseInfo(
    TableSpec table,
    @Nullable String restriction,
    boolean isIndexed,
    Layout layout,
    long commandBytes,
    List<SynchronousIndex> uniqueIndexes) {
  /// The memory that one attempt may use on a node with a large heap.
  public static final long COMMAND_BYTES_MAX = 64 << 20;

  /// The restriction of a table that is about to get an executor.
  public static final String CHANGING = "the table has just changed: retry";

  /// When collections are split into items, and how.
  ///
  /// @param inlineCount the most elements of a collection that is one document
  /// @param inlineBytes the most bytes of such elements
  /// @param pageCount the most entries in a page of a tree
  public record Layout(int inlineCount, int inlineBytes, int pageCount) {
    public static final Layout DEFAULT = new Layout(128, 16 << 10, 32);
  }

  /// Describes a database in which no indexed collection can become large.
  public RedisDatabaseInfo(
      TableSpec table,
      @Nullable String restriction,
      boolean isIndexed,
      Layout layout,
      long commandBytes) {
    this(table, restriction, isIndexed, layout, commandBytes, List.of());
  }

  /// Returns the size limit of one item.
  public int valueSizeMax() {
    Integer ofTable = TableOptions.MAX_VALUE_SIZE.of(table);
    return ofTable == null ? Limits.VALUE_SIZE_MAX : ofTable;
  }

  /// Returns the table that the first write to a database creates.
  public static TableSpec defaultTable(String name, Catalog catalog) {
    return TableSpec.consensus(name).withPartitions(1).forMembers(catalog.members());
  }
}
