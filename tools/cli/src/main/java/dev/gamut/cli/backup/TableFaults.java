package dev.gamut.cli.backup;

import dev.gamut.base.Text;
import java.util.ArrayList;
import java.util.List;

/// The items of one table that a trial restore found faulty. Every item can be faulty, so only the
/// first are listed, and the others are counted.
final class TableFaults {
  private static final int LISTED_MAX = 100;

  private final String prefix;
  private final List<String> listed = new ArrayList<>();
  private long count;

  TableFaults(String table) {
    this.prefix = "table " + table + ": ";
  }

  void add(String fault) {
    if (++count <= LISTED_MAX) {
      listed.add(prefix + fault);
    }
  }

  List<String> messages() {
    List<String> messages = new ArrayList<>(listed);
    if (count > LISTED_MAX) {
      messages.add(
          prefix + Text.format("%,d items are faulty; the first %d are listed", count, LISTED_MAX));
    }
    return messages;
  }
}
