package dev.gamut.sql;

import java.io.IOException;
import java.util.List;
import java.util.Map;

/// The cluster or the backups from which queries read their tables.
public interface SqlTableSource extends AutoCloseable {
  /// Returns the current names of the tables.
  List<String> tables() throws IOException, InterruptedException;

  /// Writes tables to files from one snapshot.
  ///
  /// @return descriptions of the data that could not be read
  List<String> read(Map<String, DuckDbTableFile> files) throws IOException, InterruptedException;

  @Override
  void close() throws IOException;
}
