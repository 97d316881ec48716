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
import dev.gamut.wire.CopyRequest;
import dev.gamut.wire.Result;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Reads and writes the fencing tokens that a convergent table retains for a later migration.
public final class InheritedFences {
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
    FencingTokens all = FencingTokens.NONE;
    for (Reply reply : calls.askAll(reads)) {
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
  public static List<Call> write(
      Catalog catalog, Table table, FencingTokens tokens, long timeoutNanos) {
    List<Call> calls = new ArrayList<>();
    if (areSupported(catalog, table) && !tokens.equals(FencingTokens.NONE)) {
      FencingTokens retained = tokens.forPartition();
      for (PartitionDescriptor partition : table.partitions()) {
        partition.replicas().stream()
            .filter(node -> !partition.isRebuilding(node))
            .forEach(node -> calls.add(call(table, partition, node, retained, timeoutNanos)));
      }
    }
    return calls;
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
