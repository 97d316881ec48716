package dev.gamut.backup.repository;

import dev.gamut.backup.BackupException;
import dev.gamut.backup.repository.BackupManifestStore.Saved;
import dev.gamut.backup.storage.RepositoryLayout;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Decides whose data a command reads from a repository that several clusters use. Without an id, a
/// command reads only states in the history of one cluster, the *head*. If there is no head, or its
/// history has no suitable state, the user has to choose an id, or specify the head with
/// `--source`.
///
/// All clusters share one set of files instead of having a prefix each. A command or node of
/// another release must find the newest backup where it looks for it, and the backups of a restored
/// cluster must be able to replace those of its original.
///
/// @param all the readable backups, the oldest first
record BackupClusterSelector(List<Saved> all, List<Archive> archives) {
  /// Returns the connected cluster if it is related to a candidate. Otherwise returns the cluster
  /// of the newest candidate, provided that it descends from every backup and restore point of the
  /// others: a later state of an original may mean that it still ran beside its copy.
  ///
  /// @param candidates the backups that suit the request, the oldest first
  /// @return null if the choice is ambiguous, or there are no candidates
  @Nullable ClusterLineage head(List<Saved> candidates, @Nullable ClusterLineage reader)
      throws IOException {
    if (reader != null
        && candidates.stream().map(BackupClusterSelector::writer).anyMatch(reader::isRelatedTo)) {
      return isContested(candidates, reader) ? null : reader;
    }
    if (candidates.isEmpty()) {
      return null;
    }
    ClusterLineage newest = writer(candidates.getLast());
    for (List<Saved> cluster : byCluster(candidates)) {
      ClusterLineage other = writer(cluster.getLast());
      if (!newest.continues(other) && !supersedes(newest, other)) {
        return null;
      }
    }
    return newest;
  }

  /// Returns the only cluster with backups that has an instance or a UUID.
  ///
  /// @throws BackupException if there is none, or several clusters have that UUID
  static ClusterLineage named(String name, BackupManifestStore backups) throws IOException {
    List<ClusterLineage> clusters =
        byCluster(backups.outlines().readable()).stream()
            .map(cluster -> writer(cluster.getLast()))
            .toList();
    List<ClusterLineage> named = clusters.stream().filter(each -> each.isNamed(name)).toList();
    if (named.size() == 1) {
      return named.getFirst();
    }
    String location = backups.storage().location();
    List<ClusterLineage> choices = named.isEmpty() ? clusters : named;
    throw BackupException.refused(
        named.isEmpty()
            ? location + " has no readable backup of cluster " + name
            : named.size() + " clusters with backups in " + location + " have the UUID " + name,
        backups.listHint()
            + "\nSpecify the instance of a cluster with --source, or a backup with --backup-id:"
            + choices.stream().map(each -> "\n  " + each.describe()).collect(Collectors.joining()));
  }

  /// Returns whether the reader is related only to backups without an instance, which another
  /// cluster continues as well. The reader may then have been rebuilt with that cluster's UUID.
  private static boolean isContested(List<Saved> candidates, ClusterLineage reader) {
    List<ClusterLineage> writers =
        candidates.stream().map(BackupClusterSelector::writer).distinct().toList();
    List<ClusterLineage> related = writers.stream().filter(reader::isRelatedTo).toList();
    return related.stream().allMatch(each -> each.instance().isEmpty())
        && writers.stream()
            .anyMatch(
                each -> !related.contains(each) && related.stream().anyMatch(each::continues));
  }

  private boolean supersedes(ClusterLineage successor, ClusterLineage other) throws IOException {
    for (Archive archive : archives) {
      if (other.continues(archive.lineage())
          && !successor.includes(archive.lineage(), RepositoryLayout.millis(archive.end()))) {
        return false;
      }
    }
    return all.stream()
        .filter(each -> other.continues(writer(each)))
        .allMatch(each -> successor.descendsFrom(each.id(), each.manifest()));
  }

  /// Groups backups by the cluster that wrote them.
  ///
  /// @param backups the oldest first, as in each group
  static List<List<Saved>> byCluster(List<Saved> backups) {
    List<List<Saved>> clusters = new ArrayList<>();
    List<Saved> rest = new ArrayList<>(backups);
    while (!rest.isEmpty()) {
      ClusterLineage newest = writer(rest.getLast());
      clusters.addFirst(rest.stream().filter(each -> newest.continues(writer(each))).toList());
      rest.removeIf(each -> newest.continues(writer(each)));
    }
    return clusters;
  }

  static ClusterLineage writer(Saved backup) {
    return backup.manifest().lineage();
  }
}
