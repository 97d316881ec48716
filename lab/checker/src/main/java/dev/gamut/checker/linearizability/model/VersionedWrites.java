package dev.gamut.checker.linearizability.model;

import dev.gamut.checker.linearizability.problem.VersionOrder;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;

/// Derives the [VersionOrder] of the operations on a cell. Create it before [CellAnalysis] runs,
/// which erases the versions that no operation observes.
final class VersionedWrites {
  private static final Pattern SEPARATOR = Pattern.compile("[^\\p{Alnum}]+");

  /// Compares fields as unpadded numbers in any radix, so `v9` precedes `v10`, and `ff-2` precedes
  /// `100-1`.
  private static final Comparator<String> FIELD_ORDER =
      Comparator.comparingInt(String::length).thenComparing(Comparator.naturalOrder());

  private record Versioned(int operation, int version, List<String> fields) {}

  private final CellNames names;
  private final Map<CellOperation, Integer> versions = new HashMap<>();

  VersionedWrites(List<CellOperation> cells, CellNames names) {
    this.names = names;
    for (CellOperation cell : cells) {
      if (cell.writes && cell.version > CellOperation.UNSEEN) {
        versions.put(cell, cell.version);
      }
    }
  }

  /// @param kept the operations of the problem, in its numbering
  VersionOrder order(List<CellOperation> kept) {
    int[] lastReadCall = new int[names.versionCount()];
    Arrays.fill(lastReadCall, -1);
    List<Versioned> writes = new ArrayList<>();
    for (int i = 0; i < kept.size(); i++) {
      CellOperation cell = kept.get(i);
      if (cell.witnesses() && cell.wantedVersion != CellOperation.ANY) {
        lastReadCall[cell.wantedVersion] = Math.max(lastReadCall[cell.wantedVersion], cell.call);
      }
      Integer version = versions.get(cell);
      if (version != null && !cell.optional()) {
        writes.add(new Versioned(i, version, List.of(SEPARATOR.split(names.versionText(version)))));
      }
    }
    writes.sort(Comparator.comparing(Versioned::fields, VersionedWrites::compare));
    return new VersionOrder(
        writes.stream()
            .map(write -> new VersionOrder.Write(write.operation(), lastReadCall[write.version()]))
            .toList());
  }

  private static int compare(List<String> one, List<String> other) {
    for (int i = 0; i < Math.min(one.size(), other.size()); i++) {
      int order = FIELD_ORDER.compare(one.get(i), other.get(i));
      if (order != 0) {
        return order;
      }
    }
    return Integer.compare(one.size(), other.size());
  }
}
