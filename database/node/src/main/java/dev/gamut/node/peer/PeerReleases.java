package dev.gamut.node.peer;

import dev.gamut.base.ByteWriter;
import dev.gamut.base.Bytes;
import dev.gamut.base.NodeId;
import dev.gamut.base.Text;
import dev.gamut.model.Catalog;
import dev.gamut.model.Member;
import dev.gamut.model.PartitionDescriptor;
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
          Command.LAST_FORMAT_OF_EARLIER_RELEASES);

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
  private record Release(int operation, int options, int format, int command) {
    boolean knows(Release needed) {
      return operation >= needed.operation
          && options >= needed.options
          && format >= needed.format
          && command >= needed.command;
    }
  }

  public PeerReleases(NodeId self) {
    this.self = self;
  }

  public static void write(ByteWriter out) {
    out.u8(Operation.LAST_NUMBER).u8(TableOptions.ALL.size()).u8(Catalog.LAST_FORMAT);
    out.u8(Command.LAST_FORMAT);
  }

  private static Release release(Bytes body) {
    return body.length() < 3
        ? FIRST
        : new Release(
            body.get(0),
            body.get(1),
            body.get(2),
            body.length() == 3 ? Command.LAST_FORMAT_OF_EARLIER_RELEASES : body.get(3));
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

  /// Whether a node will apply no change any more: it was given up for lost, or has left. One that
  /// joins may not be in the catalog here yet.
  private static boolean isGone(@Nullable Catalog catalog, NodeId node) {
    if (catalog == null) {
      return false;
    }
    Member member = catalog.member(node);
    return member == null
        ? node.compareTo(catalog.nextNode()) < 0
        : member.state() == Member.State.LOST;
  }

  /// Whether a change gives a node up or removes it, so that it need not know the change.
  private static boolean endsPartOf(Operation change, NodeId node) {
    return switch (change) {
      case CatalogChange.SetMemberState(NodeId of, Member.State state) ->
          of.equals(node) && state == Member.State.LOST;
      case CatalogChange.RemoveMember(NodeId of) -> of.equals(node);
      default -> false;
    };
  }

  /// Whether these have all said what they know since this node was started.
  public boolean areKnown(Collection<NodeId> nodes) {
    return releases.keySet().containsAll(nodes);
  }

  /// Why the leader of the catalog does not take a change yet; null when it does.
  ///
  /// Earlier releases know moves of replicas and changes of tables, but refuse to move those of a
  /// table with one order of writes, or to change how many it has. Such a node would not end at
  /// one: it would go by another catalog from then on. So all have to have said that they know such
  /// changes before the first one. Later none can be there that does not.
  public Result.@Nullable Refused check(CatalogChange change, Catalog catalog) {
    boolean isFirstOfOrdered =
        !catalog.isOfFormat(Catalog.FORMAT_MEMBERS) && changesOrdered(change, catalog);
    if (isFirstOfOrdered) {
      for (Member member : catalog.members()) {
        Release release = releases.get(member.id());
        if (release == null && !member.id().equals(self) && member.state() != Member.State.LOST) {
          return Result.Refused.forNow(
              Result.Reason.RECOVERING,
              Text.format(
                  "%s has not reported its release yet, and earlier releases do not support"
                      + " this change: start the node or, if it is permanently lost, add another"
                      + " node and run: gamut node drain %s --lost",
                  member.id(), member.id()));
        }
      }
    }
    return check(change, isFirstOfOrdered ? Catalog.FORMAT_MEMBERS : 0, catalog);
  }

  private static boolean changesOrdered(CatalogChange change, Catalog catalog) {
    return switch (change) {
      case CatalogChange.MoveReplica move -> {
        PartitionDescriptor partition = catalog.partitions().get(move.partition());
        yield partition != null && !partition.isLeaderless();
      }
      case CatalogChange.AlterTable(_, var altered) -> altered.options().containsKey("replicas");
      default -> false;
    };
  }

  /// Why a leader does not take a change yet; null when it does.
  public Result.@Nullable Refused check(Operation change) {
    return check(change, 0, catalog);
  }

  /// @param formatMin of the catalog after it
  private Result.@Nullable Refused check(
      Operation change, int formatMin, @Nullable Catalog members) {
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
    int format =
        switch (change) {
          case CatalogChange.CreateTable(var spec) -> spec.catalogFormat();
          case CatalogChange.CopyTable(var wanted) -> wanted.catalogFormat();
          default -> formatMin;
        };
    Release needed =
        new Release(
            change.number(),
            options.isEmpty() ? 0 : TableOptions.ALL.size(),
            format,
            command(change));
    for (Map.Entry<NodeId, Release> node : releases.entrySet()) {
      if (!node.getValue().knows(needed)
          && !away.contains(node.getKey())
          && !isGone(members, node.getKey())
          && !endsPartOf(change, node.getKey())) {
        return Result.Refused.of(
            Result.Reason.BAD_REQUEST,
            node.getKey()
                + " runs an earlier release, which this change would crash: upgrade all"
                + " nodes first; if the node is permanently lost, retry after it has been"
                + " unreachable for 30 seconds");
      }
    }
    return null;
  }

  /// The format of commands that a node must know for a change. The later steps of a copy came with
  /// the same release as that format, and earlier releases do not strip the options that it added.
  private static int command(Operation change) {
    boolean isNew =
        switch (change) {
          case CatalogChange.CopyTable _ -> true;
          case CatalogChange.ProceedCopy proceed -> !proceed.step().isOfFirstCopies();
          case CatalogChange.CreateTable(var spec) ->
              TableCopy.OPTIONS_SINCE_IDENTITY.stream()
                  .anyMatch(name -> spec.settings().more().containsKey(name));
          default -> false;
        };
    return isNew ? Command.FORMAT_IDENTITY : 0;
  }

  /// Those that the log would have by their names.
  private static Set<String> options(Operation change) {
    return switch (change) {
      case CatalogChange.AlterTable(_, var altered) when !change.isOfFirstReleases() ->
          altered.options().keySet();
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
