package dev.gamut.backup.repository;

import dev.gamut.backup.repository.Backups.Saved;
import dev.gamut.backup.storage.Layout;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/// Tells a cluster and its successors, whose newest state is the one to restore, from clusters that
/// are unrelated or ran side by side, such as production and a copy restored from it.
final class Histories {
  private Histories() {}

  /// Returns the backups as one list if they form one history, and otherwise those of each cluster.
  ///
  /// @param backups the oldest first
  /// @param archives whose last restore points show, like backups, until when a cluster ran
  static List<List<Saved>> of(List<Saved> backups, List<Archive> archives) throws IOException {
    List<Saved> states = new ArrayList<>(backups);
    Lineage newest = backups.getLast().manifest().lineage();
    for (Archive archive : archives) {
      Saved base = archive.bases().getLast();
      if (backups.stream().anyMatch(each -> isSameCluster(each, base))) {
        String end = archive.end();
        if (!end.isEmpty() && !newest.includes(archive.lineage(), Layout.millis(end))) {
          states.add(new Saved(end, base.manifest()));
        }
      }
    }
    states.sort(Comparator.comparing(Saved::id));

    List<Saved> clusters = new ArrayList<>();
    Saved previous = states.getFirst();
    boolean isAmbiguous = false;
    for (Saved each : states) {
      boolean isKnown = clusters.removeIf(other -> isSameCluster(each, other));
      if (!isSameCluster(each, previous)) {
        isAmbiguous |=
            isKnown || !each.manifest().lineage().isRelatedTo(previous.manifest().lineage());
      }
      clusters.add(each);
      previous = each;
    }
    return isAmbiguous
        ? clusters.stream()
            .map(one -> backups.stream().filter(each -> isSameCluster(one, each)).toList())
            .toList()
        : List.of(backups);
  }

  static boolean isSameCluster(Saved one, Saved other) {
    Lineage first = one.manifest().lineage();
    Lineage second = other.manifest().lineage();
    return first.continues(second) || second.continues(first);
  }
}
