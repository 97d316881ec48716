package dev.gamut.node.peer;

import dev.gamut.base.ByteWriter;
import dev.gamut.base.Bytes;
import dev.gamut.base.ClusterVersion;
import dev.gamut.base.NodeId;
import dev.gamut.model.Catalog;
import dev.gamut.model.Member;
import dev.gamut.model.TableCopy;
import dev.gamut.model.TableOptions;
import dev.gamut.node.statemachine.Command;
import dev.gamut.wire.CatalogChange;
import dev.gamut.wire.Operation;
import dev.gamut.wire.RestoreStep;
import dev.gamut.wire.Result;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// Which operations the other nodes know: one of an earlier release ends when a log has a change
/// that it cannot apply. A node says the last that it knows whenever it says that it runs
/// ([FailureDetector]), how many options tables have there, the last format of the catalog, and
/// that of [Command]s; earlier releases leave out the last, and the first ones say nothing. Each
/// loop has its own.
public final class PeerReleases {
  private static final Release FIRST =
      new Release(
          Operation.LAST_NUMBER_OF_FIRST_RELEASES,
          0,
          Catalog.LAST_FORMAT_OF_FIRST_RELEASES,
          Command.LAST_FORMAT_OF_EARLIER_RELEASES,
          0);

  private final NodeId self;
  private final Map<NodeId, Release> releases = new TreeMap<>();

  /// Those that have been silent for long: they may be gone for good.
  private final Set<NodeId> away = new TreeSet<>();

  /// The latest that this node has applied; null before the first.
  private @Nullable Catalog catalog;

  /// All other members that have not gone for good.
  private List<NodeId> others = List.of();

  /// The release of a node, by the numbers that it supports.
  ///
  /// @param operation the number of the last
  /// @param options how many
  /// @param format the last of the catalog
  /// @param command the last format of commands
  private record Release(int operation, int options, int format, int command, int version) {}

  public PeerReleases(NodeId self) {
    this.self = self;
  }

  public static void write(ByteWriter out) {
    out.u8(Operation.LAST_NUMBER).u8(TableOptions.ALL.size()).u8(Catalog.LAST_FORMAT);
    out.u8(Command.LAST_FORMAT);
  }

  /// Writes the announcement of a node that supports the given version.
  public static void announce(ClusterVersion supported, ByteWriter out) {
    write(out);
    supported.write(out);
  }

  /// Returns the version of the last catalog that this node has applied.
  public ClusterVersion clusterVersion() {
    return catalog == null ? ClusterVersion.V0_5 : catalog.clusterVersion();
  }

  /// Returns whether a node has announced that it supports a version.
  public boolean supports(NodeId node, ClusterVersion version) {
    Release release = releases.get(node);
    return release != null && release.version >= version.ordinal();
  }

  private static Release release(Bytes body) {
    return body.length() < 3
        ? FIRST
        : new Release(
            body.get(0),
            body.get(1),
            body.get(2),
            body.length() == 3 ? Command.LAST_FORMAT_OF_EARLIER_RELEASES : body.get(3),
            body.length() > 4 ? body.get(4) : 0);
  }

  /// Whether a node says something else than before.
  public boolean isNews(NodeId from, Bytes body) {
    return away.contains(from) || !release(body).equals(releases.get(from));
  }

  /// A node says that it runs.
  public void heard(NodeId from, Bytes body) {
    releases.put(from, release(body));
    away.remove(from);
  }

  /// Takes note of a new catalog that this node has applied.
  public void follow(Catalog latest) {
    catalog = latest;
    others =
        latest.members().stream()
            .filter(member -> member.state() != Member.State.LOST && !member.id().equals(self))
            .map(Member::id)
            .toList();
  }

  /// Returns whether every other member has reported that it supports a [Command] format. A member
  /// that has not reported since this node started may return with an earlier release.
  public boolean allKnowCommandFormat(int format) {
    if (clusterVersion().isAtLeast(ClusterVersion.V0_6)) {
      return true;
    }
    // A restart forgets the releases of the other nodes, but the catalog records their support.
    if (format <= Command.FORMAT_PENDING_REPLICAS
        && catalog != null
        && catalog.pending().isTracked()) {
      return true;
    }
    for (NodeId other : others) {
      Release release = releases.get(other);
      if (release == null || release.command < format) {
        return false;
      }
    }
    return true;
  }

  /// Returns whether every other member has reported that it knows an operation. A member that has
  /// not reported since this node started may return with an earlier release.
  public boolean allKnow(int operation) {
    return catalog != null
        && others.stream()
            .map(releases::get)
            .allMatch(of -> of != null && of.operation >= operation);
  }

  /// Returns whether a member is known not to support an operation, and has not been away for long.
  public boolean anyLacks(int operation) {
    return others.stream()
        .anyMatch(
            other -> {
              Release release = releases.get(other);
              return release != null && release.operation < operation && !away.contains(other);
            });
  }

  /// A node has been silent for long. Changes do not wait for its upgrade any more: it may be gone
  /// for good. Should it come back with an earlier release, it ends at them until it is upgraded.
  public void isAway(NodeId node) {
    away.add(node);
  }

  /// Whether these have all said what they know since this node was started.
  public boolean areKnown(Collection<NodeId> nodes) {
    return releases.keySet().containsAll(nodes);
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
    }
    return null;
  }

  /// Those that the log would have by their names.
  private static Set<String> options(Operation change) {
    return switch (change) {
      case CatalogChange.AlterTable(_, var altered) -> altered.options().keySet();
      case CatalogChange.CreateTable(var spec) -> {
        Set<String> names = new TreeSet<>(spec.settings().more().keySet());
        TableCopy.OPTIONS_SINCE_IDENTITY.forEach(names::remove);
        yield names;
      }
      case CatalogChange.CopyTable(var wanted) ->
          TableCopy.forNew(wanted).settings().more().keySet();
      case CatalogChange.OfRestore(RestoreStep.Stage(var wanted, _, _)) ->
          TableCopy.forNew(wanted).settings().more().keySet();
      default -> Set.of();
    };
  }
}
