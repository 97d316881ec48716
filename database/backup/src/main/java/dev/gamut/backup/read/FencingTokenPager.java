package dev.gamut.backup.read;

import dev.gamut.backup.BackupException;
import dev.gamut.base.Buggify.Limit;
import dev.gamut.base.Bytes;
import dev.gamut.base.ClusterVersion;
import dev.gamut.base.MalformedException;
import dev.gamut.base.NodeId;
import dev.gamut.client.core.Call;
import dev.gamut.client.core.MigrationCall;
import dev.gamut.client.core.Reply;
import dev.gamut.client.core.TableBoundCall;
import dev.gamut.client.snapshot.ClusterClient;
import dev.gamut.model.Catalog;
import dev.gamut.model.FencingTokens;
import dev.gamut.model.PartitionDescriptor;
import dev.gamut.model.Table;
import dev.gamut.model.TableRestore;
import dev.gamut.model.internal.RestoredTableSwap;
import dev.gamut.wire.FencePage;
import dev.gamut.wire.MigrationRequest;
import dev.gamut.wire.MigrationRequest.ReadFences;
import dev.gamut.wire.Result;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Reads and writes the fencing tokens of a table in pages. A convergent table only retains them
/// for a later migration.
public final class FencingTokenPager {
  private static final long STATUS_NANOS = 2_000_000_000L;
  private static final Limit MERGE_COUNT = new Limit("backup.fence-page-count", 1_000, 1, 3);

  private FencingTokenPager() {}

  /// @param replica null for the leader, or for any replica of a convergent partition
  private record Part(Table table, PartitionDescriptor partition, @Nullable NodeId replica) {
    Call call(MigrationRequest request, ClusterClient calls) {
      return new TableBoundCall(
          table.id(),
          new MigrationCall.SendRequest(
              table.name(), partition.id(), replica, request, calls.timeoutNanos()));
    }
  }

  /// Returns whether the cluster supports reading and writing pages of tokens.
  public static boolean arePaged(Catalog catalog) {
    return catalog.clusterVersion().isAtLeast(ClusterVersion.V0_6);
  }

  /// Returns the tokens of a table. Release 0.4.0 reports none.
  ///
  /// @param views those of an ordered table report its tokens, unless they exceed a page
  /// @param missing receives the reason if they cannot be read. If it already has one, only the
  ///   views are used
  public static FencingTokens read(
      ClusterClient calls,
      Catalog catalog,
      Table table,
      List<Reply.PartitionView> views,
      List<String> missing)
      throws InterruptedException {
    List<FencingTokens> reported =
        views.stream()
            .filter(view -> view.table().id().equals(table.id()))
            .map(view -> view.opened().details())
            .filter(Objects::nonNull)
            .map(Result.ViewDetails::fences)
            .toList();
    boolean needsPages =
        table.spec().strategy().hasQuorums()
            ? arePaged(catalog) && FencingTokens.mayBeInheritedBy(table.spec())
            : reported.stream().anyMatch(FencingTokens::isSummary);
    FencingTokens paged = needsPages && missing.isEmpty() ? readPages(calls, table, missing) : null;
    return paged != null
        ? paged
        : reported.stream().reduce(FencingTokens.NONE, FencingTokens::merge);
  }

  /// Returns null if the table was dropped or is unavailable.
  private static @Nullable FencingTokens readPages(
      ClusterClient calls, Table table, List<String> missing) throws InterruptedException {
    List<Part> parts =
        new ArrayList<>(table.partitions().stream().map(it -> new Part(table, it, null)).toList());
    if (table.spec().strategy().hasQuorums()
        && RestoredTableSwap.of(table)
            .anyMatch(swap -> !swap.equals(RestoredTableSwap.thatPublished(table)))) {
      // A replica that was down during an undo lacks the tokens that the others received.
      parts.addAll(liveParts(calls, table));
    }
    List<Reply> firstPages =
        calls.askAll(parts.stream().map(it -> it.call(page(Bytes.EMPTY), calls)).toList());
    FencingTokens all = FencingTokens.NONE;
    for (int i = 0; i < parts.size(); i++) {
      try {
        all = all.merge(readPart(calls, parts.get(i), firstPages.get(i)));
      } catch (MalformedException e) {
        missing.add("a node sent invalid fencing tokens: " + e.getMessage());
        return null;
      } catch (BackupException failure) {
        if (parts.get(i).replica() == null) {
          return readSuccessor(calls, table, failure, missing);
        }
      }
    }
    return all;
  }

  private static ReadFences page(Bytes from) {
    return new ReadFences(FencePage.Position.START, ReadFences.SIZE_MAX, from);
  }

  private static FencingTokens readPart(ClusterClient calls, Part part, Reply first)
      throws InterruptedException, MalformedException {
    SortedMap<String, Long> tokens = new TreeMap<>();
    long floor = 0;
    Reply reply = first;
    while (reply instanceof Reply.Part(Result.MigrationState found)) {
      FencePage page = FencePage.decode(found.state());
      tokens.putAll(page.tokens().tokens());
      floor = Math.max(floor, page.tokens().floor());
      if (page.next().isEmpty()) {
        return new FencingTokens(floor, tokens);
      }
      reply = calls.ask(part.call(page(page.next()), calls));
    }
    throw BackupException.of(reply);
  }

  /// A table that has taken the name in the meantime has also taken the tokens.
  private static @Nullable FencingTokens readSuccessor(
      ClusterClient calls, Table table, BackupException failure, List<String> missing)
      throws InterruptedException {
    Table current = calls.catalog().table(table.name());
    if (current != null && !current.id().equals(table.id())) {
      return readPages(calls, current, missing);
    }
    if (current != null) {
      missing.add("its fencing tokens: " + failure.text());
    }
    return null;
  }

  /// Returns the calls that add tokens to a table, grouped by page. Requires [#arePaged].
  public static List<List<Call>> write(ClusterClient calls, Table table, FencingTokens tokens)
      throws InterruptedException {
    if (tokens.equals(FencingTokens.NONE)) {
      return List.of();
    }
    List<Part> parts = liveParts(calls, table);
    return tokens.split(MERGE_COUNT.getInt()).stream()
        .map(MigrationRequest.MergeFences::new)
        .map(merge -> parts.stream().map(part -> part.call(merge, calls)).toList())
        .toList();
  }

  /// Omits the convergent replicas that are down, unless their partition has no other. A staged
  /// table needs all, because a restore marks those that it omits as rebuilding.
  private static List<Part> liveParts(ClusterClient calls, Table table)
      throws InterruptedException {
    if (!table.spec().strategy().hasQuorums()) {
      return table.partitions().stream().map(each -> new Part(table, each, null)).toList();
    }
    List<NodeId> down =
        TableRestore.isStaged(table.spec())
            ? List.of()
            : calls.ask(new Call.GetStatus(STATUS_NANOS), Reply.Statuses.class).members().stream()
                .filter(each -> each.status() == null)
                .map(each -> each.member().id())
                .toList();
    List<Part> all = new ArrayList<>();
    for (PartitionDescriptor partition : table.partitions()) {
      List<NodeId> nodes = new ArrayList<>(partition.replicas());
      nodes.removeIf(partition::isRebuilding);
      if (!down.containsAll(nodes)) {
        nodes.removeAll(down);
      }
      nodes.forEach(node -> all.add(new Part(table, partition, node)));
    }
    return all;
  }
}
