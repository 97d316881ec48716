package dev.gamut.backup.read;

import dev.gamut.backup.BackupException;
import dev.gamut.backup.Calls;
import dev.gamut.base.ByteReader;
import dev.gamut.base.ClusterVersion;
import dev.gamut.base.MalformedException;
import dev.gamut.base.NodeId;
import dev.gamut.client.core.Call;
import dev.gamut.client.core.CopyCall;
import dev.gamut.client.core.Reply;
import dev.gamut.client.core.TableBoundCall;
import dev.gamut.model.Catalog;
import dev.gamut.model.FencingTokens;
import dev.gamut.model.PartitionDescriptor;
import dev.gamut.model.Table;
import dev.gamut.model.TableRestore;
import dev.gamut.model.TableSwap;
import dev.gamut.wire.CopyRequest;
import dev.gamut.wire.Result;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Reads and writes the fencing tokens that a convergent table retains for a later migration.
public final class InheritedFences {
  private static final long STATUS_NANOS = 2_000_000_000L;

  private InheritedFences() {}

  private static boolean areSupported(Catalog catalog, Table table) {
    return table.spec().strategy().hasQuorums()
        && catalog.clusterVersion().isAtLeast(ClusterVersion.V0_6);
  }

  /// Returns the tokens of a convergent table, and none for another one.
  ///
  /// @param missing receives the reason if they cannot be read. If it already has one, nothing is
  ///   read
  public static FencingTokens read(Calls calls, Catalog catalog, Table table, List<String> missing)
      throws InterruptedException {
    return missing.isEmpty()
            && areSupported(catalog, table)
            && FencingTokens.mayBeInheritedBy(table.spec())
        ? read(calls, table, missing)
        : FencingTokens.NONE;
  }

  private static FencingTokens read(Calls calls, Table table, List<String> missing)
      throws InterruptedException {
    List<Call> reads =
        table.partitions().stream()
            .map(each -> call(table, each, null, FencingTokens.NONE, calls.timeoutNanos()))
            .toList();
    List<Reply> replies = new ArrayList<>(calls.askAll(reads));
    if (table.spec().strategy().hasQuorums()
        && TableSwap.of(table).anyMatch(swap -> !swap.equals(TableSwap.thatPublished(table)))) {
      // A replica that was down during an undo lacks the tokens that the others received.
      calls.askAll(toLiveReplicas(calls, table, FencingTokens.NONE)).stream()
          .filter(Reply.Part.class::isInstance)
          .forEach(replies::add);
    }
    FencingTokens all = FencingTokens.NONE;
    for (Reply reply : replies) {
      if (!(reply instanceof Reply.Part(Result.CopyState found))) {
        return all.merge(readSuccessor(calls, table, reply, missing));
      }
      try {
        all =
            found.state().isEmpty()
                ? all
                : all.merge(FencingTokens.read(new ByteReader(found.state())));
      } catch (MalformedException e) {
        missing.add("a node sent invalid fencing tokens: " + e.getMessage());
      }
    }
    return all;
  }

  /// A table that has taken the name in the meantime has also taken the tokens.
  private static FencingTokens readSuccessor(
      Calls calls, Table table, Reply failure, List<String> missing) throws InterruptedException {
    Table current = calls.catalog().table(table.name());
    if (current != null && !current.id().equals(table.id())) {
      return read(calls, current, missing);
    }
    if (current != null) {
      missing.add("its fencing tokens: " + BackupException.of(failure).text());
    }
    return FencingTokens.NONE;
  }

  /// Returns the calls that add tokens to a convergent table, and none for another one.
  public static List<Call> write(Calls calls, Table table, FencingTokens tokens)
      throws InterruptedException {
    return tokens.equals(FencingTokens.NONE) || !areSupported(calls.catalog(), table)
        ? List.of()
        : toLiveReplicas(calls, table, tokens.forPartition());
  }

  /// Omits the replicas that are down, unless their partition has no other. A staged table needs
  /// all, because a restore marks those that it omits as rebuilding.
  private static List<Call> toLiveReplicas(Calls calls, Table table, FencingTokens tokens)
      throws InterruptedException {
    List<NodeId> down =
        TableRestore.isStaged(table.spec())
            ? List.of()
            : calls.ask(new Call.GetStatus(STATUS_NANOS), Reply.Statuses.class).members().stream()
                .filter(each -> each.status() == null)
                .map(each -> each.member().id())
                .toList();
    List<Call> all = new ArrayList<>();
    for (PartitionDescriptor partition : table.partitions()) {
      List<NodeId> nodes = new ArrayList<>(partition.replicas());
      nodes.removeIf(partition::isRebuilding);
      if (!down.containsAll(nodes)) {
        nodes.removeAll(down);
      }
      nodes.forEach(node -> all.add(call(table, partition, node, tokens, calls.timeoutNanos())));
    }
    return all;
  }

  private static Call call(
      Table table,
      PartitionDescriptor partition,
      @Nullable NodeId replica,
      FencingTokens tokens,
      long timeoutNanos) {
    CopyRequest merge = new CopyRequest.MergeFences(tokens);
    return new TableBoundCall(
        table.id(),
        new CopyCall.AskOfCopy(table.name(), partition.id(), replica, merge, timeoutNanos));
  }
}
