package dev.gamut.client.core;

import dev.gamut.base.Bytes;
import dev.gamut.base.Invariant;
import dev.gamut.base.PartitionId;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The limits and start position of one page of a scan or query.
///
/// @param countMax the maximum number of items
/// @param sizeMax the maximum bytes of keys and values, which a single item may exceed
/// @param resume the token from the previous page; null for the first page
/// @param without the partitions to skip because they cannot be read
public record PageRequest(
    int countMax, int sizeMax, @Nullable Bytes resume, List<PartitionId> without) {
  public PageRequest {
    without = Invariant.requireAllGiven(without, "without");
  }

  public PageRequest(int countMax, int sizeMax, @Nullable Bytes resume) {
    this(countMax, sizeMax, resume, List.of());
  }

  public static PageRequest first(int countMax) {
    return new PageRequest(countMax, 256 << 10, null);
  }

  public PageRequest after(Bytes resume) {
    return new PageRequest(countMax, sizeMax, Invariant.requireGiven(resume, "resume"), without);
  }

  public PageRequest without(List<PartitionId> partitions) {
    return new PageRequest(
        countMax, sizeMax, resume, Invariant.requireAllGiven(partitions, "partitions"));
  }
}
