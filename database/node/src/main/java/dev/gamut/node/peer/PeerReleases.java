package dev.gamut.node.peer;

import dev.gamut.base.ClusterVersion;
import dev.gamut.model.Catalog;
import dev.gamut.model.TableCopy;
import dev.gamut.model.TableOptions;
import dev.gamut.model.internal.TableState;
import dev.gamut.wire.CatalogChange;
import dev.gamut.wire.Operation;
import dev.gamut.wire.RestoreStep;
import dev.gamut.wire.Result;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// Rejects the catalog changes that the cluster version does not allow. Each loop has its own.
public final class PeerReleases {
  private static final Set<String> OPTIONS_SINCE_0_6 =
      Set.of(
          TableOptions.HOME.name(), TableOptions.READS.name(), TableOptions.CHANGE_VALUES.name());

  private ClusterVersion clusterVersion = ClusterVersion.V0_5;

  /// Takes the cluster version from a catalog that this node has applied.
  public void follow(Catalog latest) {
    clusterVersion = latest.clusterVersion();
  }

  public ClusterVersion clusterVersion() {
    return clusterVersion;
  }

  /// Returns why the catalog leader rejects a change that not all nodes could apply, or null.
  public Result.@Nullable Refused check(CatalogChange change) {
    if (change.number() > Operation.LAST_NUMBER_OF_0_5
        && !clusterVersion().isAtLeast(ClusterVersion.V0_6)) {
      return Result.Refused.of(
          Result.Reason.BAD_REQUEST,
          "this operation requires release 0.6.0 on every node: upgrade all nodes first");
    }
    Set<String> options = options(change);
    for (String option : options) {
      if (!TableOptions.isKnown(option)) {
        return Result.Refused.of(
            Result.Reason.BAD_REQUEST,
            "this node does not support the table option '"
                + option
                + "': upgrade all nodes first");
      }
      if (OPTIONS_SINCE_0_6.contains(option) && !clusterVersion().isAtLeast(ClusterVersion.V0_6)) {
        return Result.Refused.of(
            Result.Reason.BAD_REQUEST,
            "the table option '"
                + option
                + "' requires release 0.6.0 on every node: upgrade all nodes first");
      }
    }
    return null;
  }

  /// Returns the names of the table options that a change writes to the log.
  private static Set<String> options(Operation change) {
    return switch (change) {
      case CatalogChange.AlterTable(_, var altered) -> altered.options().keySet();
      case CatalogChange.CreateTable(var spec) -> {
        Set<String> names = new TreeSet<>(spec.settings().more().keySet());
        TableCopy.OPTIONS_SINCE_IDENTITY.forEach(names::remove);
        yield names;
      }
      case CatalogChange.MigrateTable(var wanted) ->
          TableState.of(wanted).declaredOptions().keySet();
      case CatalogChange.OfRestore(RestoreStep.Stage(var wanted, _, _)) ->
          TableState.of(wanted).declaredOptions().keySet();
      default -> Set.of();
    };
  }
}
