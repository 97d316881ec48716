package dev.gamut.backup.repository;

import dev.gamut.backup.repository.Manifest.Region;
import dev.gamut.backup.repository.Manifest.Validity;
import dev.gamut.client.snapshot.ClusterSnapshot;
import dev.gamut.model.TableSpec;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/// The partitions that this backup or an earlier one has saved, so that an unchanged one is not
/// read again. Thread-safe.
public final class BackedUpPartitions {
  private final Map<Id, Known> known = new ConcurrentHashMap<>();

  /// @param hasTtl whether the table has a TTL, which changes the lines of its items
  private record Id(String state, boolean hasTtl) {
    Id(TableSpec table, String state) {
      this(state, table.ttlMillis() > 0);
    }
  }

  public record Known(Validity validity, List<Region> regions) {}

  /// @param earlier the newest first
  public BackedUpPartitions(List<Manifest> earlier) {
    for (Manifest manifest : earlier.reversed()) {
      for (Manifest.TableBackup table : manifest.tables()) {
        for (Manifest.SavedPartition each : table.partitions()) {
          add(table.spec(), each.validity(), table.regions().subList(each.start(), each.end()));
        }
      }
    }
  }

  public void add(TableSpec table, Validity validity, List<Region> regions) {
    known.put(new Id(table, validity.state()), new Known(validity, regions));
  }

  /// Makes the backup read every partition.
  public void clear() {
    known.clear();
  }

  /// Returns the saved partition that has exactly these contents, or null.
  public @Nullable Known find(TableSpec table, ClusterSnapshot.Contents contents) {
    Known found = known.get(new Id(table, contents.state()));
    return found != null && found.validity().includes(contents.millis()) ? found : null;
  }
}
