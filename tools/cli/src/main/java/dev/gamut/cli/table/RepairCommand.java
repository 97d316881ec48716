package dev.gamut.cli.table;

import dev.gamut.admin.TableText;
import dev.gamut.base.JsonFields;
import dev.gamut.base.NodeId;
import dev.gamut.base.PartitionId;
import dev.gamut.base.Text;
import dev.gamut.cli.CommandException;
import dev.gamut.cli.ExitCode;
import dev.gamut.cli.TcpClient;
import dev.gamut.cli.data.DataCommand;
import dev.gamut.cli.data.Tables;
import dev.gamut.client.core.Reply;
import dev.gamut.model.PartitionDescriptor;
import dev.gamut.model.RebuildSafety;
import dev.gamut.model.Table;
import dev.gamut.wire.NodeStatus;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

@Command(
    name = "repair",
    description = {
      "Show the replication lag and repair status of a leaderless or multi-leader table.",
      "",
      "Repair is automatic: anti-entropy makes each replica fetch the writes that it missed, at"
          + " its own pace, as soon as it learns of them. While a replica lags, the others track"
          + " its missing writes and retain tombstones. With sloppy quorums, a node that accepted"
          + " a write on behalf of a replica retains it until every replica has it (hinted"
          + " handoff).",
      "",
      "Replicas also run a continuous consistency check of all their data. A difference that"
          + " replication lag does not explain indicates a disk fault or a bug in Gamut. It is"
          + " not repaired automatically, because the correct replica cannot be determined. The"
          + " node logs list the affected keys (event replica-differs)."
    },
    footer = {
      "",
      "Examples:",
      "  gamut repair status carts",
      "  gamut repair status carts --output json",
      "",
      "Exit codes: 0 all replicas are up to date, apart from writes in flight; 1 a replica lags,"
          + " differs or is unreachable, or the table was not found; 2 the table is neither"
          + " leaderless nor multi-leader; 4 timed out."
    })
public final class RepairCommand extends DataCommand.OfTable {
  @Option(
      names = "--quiet",
      description = "Show only the status, without the note on how replicas are repaired.")
  private boolean status;

  @Override
  public ExitCode run(TcpClient client) throws InterruptedException {
    Table table = Tables.find(client, tableName, connection.timeoutNanos());
    if (table.spec().strategy().ordersWrites()) {
      throw CommandException.usage(
          "table '" + tableName + "' is " + table.spec().strategy().label() + ", not leaderless",
          "Its leaders keep its replicas up to date: see `gamut table show " + tableName + "`.");
    }
    List<Reply.MemberStatus> members = client.members(connection.timeoutNanos());
    List<RepairView> views = RepairView.of(table, members);
    boolean well = views.stream().allMatch(RepairView::isWell);
    Kept kept = kept(table, members);
    List<String> lines = new ArrayList<>(List.of(TableText.text(table.spec())));
    views.forEach(view -> lines.add(view.toText()));
    lines.add(kept.toText());
    if (views.stream().anyMatch(RepairView::isDifferent)) {
      lines.add("the node logs list the keys that differ: see the event replica-differs");
    }
    if (!status) {
      lines.add("no action is needed: replicas fetch missing writes automatically");
    }
    output.say(
        String.join("\n", lines),
        JsonFields.of(
            "table", tableName,
            "well", well,
            "replicas", views.stream().map(RepairView::toMap).toList(),
            "keptBytes", kept.bytes(),
            "heldByFallbacks", kept.held()));
    return well ? ExitCode.DONE : ExitCode.REFUSED;
  }

  /// What is kept for replicas that are behind.
  ///
  /// @param held writes that handoff nodes have and a replica that answers has not
  private record Kept(long bytes, long held) {
    String toText() {
      String notes =
          Text.format("retained for lagging replicas: %,d KiB of repair metadata", bytes >> 10);
      return held == 0 ? notes : notes + Text.format(", and %,d writes for hinted handoff", held);
    }
  }

  private static Kept kept(Table table, List<Reply.MemberStatus> members) {
    long bytes = 0;
    long held = 0;
    Map<PartitionId, PartitionDescriptor> partitions = new HashMap<>();
    table.partitions().forEach(partition -> partitions.put(partition.id(), partition));
    for (Reply.MemberStatus member : members) {
      NodeStatus told = member.status();
      List<NodeStatus.ReplicaStatus> replicas = told == null ? List.of() : told.replicas();
      for (NodeStatus.ReplicaStatus replica : replicas) {
        PartitionDescriptor partition = partitions.get(replica.partition());
        if (partition == null) {
          continue;
        }
        bytes += replica.keptBytes();
        for (NodeStatus.PeerStatus peer : replica.peers()) {
          held += partition.replicas().contains(peer.node()) ? 0 : peer.holds();
        }
      }
    }
    return new Kept(bytes, held);
  }

  /// How far one replica of a leaderless table is behind, in all its partitions together, as those
  /// know that answer.
  ///
  /// @param lacks writes that another replica has and it is not known to have
  /// @param partitions in which it lacks something
  /// @param rebuilding partitions in which it lost what it had, and takes it over from the others
  /// @param whyNot why that cannot be where it says that it is damaged; null if it does not say so
  /// @param behindMillis for how long the oldest of them
  /// @param silentMillis since when nobody that answers has heard of it; -1 for never
  /// @param answers whether it answered itself
  /// @param check what came of comparing what the others hold with it
  record RepairView(
      NodeId node,
      long lacks,
      int partitions,
      int rebuilding,
      @Nullable String whyNot,
      long behindMillis,
      long silentMillis,
      boolean answers,
      Check check) {
    /// What a replica lacks for less than this it is about to get.
    private static final long USUAL_MILLIS = 2_000;

    /// What the replicas that answer found when they compared what they hold with this one.
    ///
    /// @param count of other replicas and partitions
    /// @param missing of those, not compared yet
    /// @param agoMillis since the comparison that ended longest ago
    /// @param differing keys that it does not hold as another replica does, and should
    record Check(int count, int missing, long agoMillis, long differing) {
      private static final Check NONE = new Check(0, 0, 0, 0);

      private Check with(NodeStatus.Compared one) {
        return one.agoMillis() < 0
            ? new Check(count + 1, missing + 1, agoMillis, differing)
            : new Check(count + 1, missing, Math.max(agoMillis, one.agoMillis()), differing);
      }

      private Check with(long more) {
        return new Check(count, missing, agoMillis, differing + more);
      }

      private String toText() {
        String when =
            missing > 0 ? "not yet compared with all replicas" : "compared " + seconds(agoMillis);
        return when
            + (missing > 0 ? "" : " ago")
            + Text.format(", %,d %s", differing, differing == 1 ? "difference" : "differences");
      }
    }

    /// One of each node that is a replica of a partition.
    static List<RepairView> of(Table table, List<Reply.MemberStatus> told) {
      Map<NodeId, RepairView> views = new LinkedHashMap<>();
      for (Reply.MemberStatus member : told) {
        NodeId node = member.member().id();
        views.put(
            node, new RepairView(node, 0, 0, 0, null, 0, -1, member.status() != null, Check.NONE));
      }
      Set<NodeId> homes = new TreeSet<>();
      for (PartitionDescriptor partition : table.partitions()) {
        for (NodeId home : partition.replicas()) {
          homes.add(home);
          views.computeIfPresent(home, (_, view) -> view.with(table, partition, told));
        }
      }
      return views.values().stream().filter(view -> homes.contains(view.node())).toList();
    }

    private RepairView with(
        Table table, PartitionDescriptor partition, List<Reply.MemberStatus> told) {
      long most = 0;
      long longest = behindMillis;
      long silent = silentMillis;
      Check checked = check;
      long differing = 0;
      for (Reply.MemberStatus member : told) {
        NodeStatus.PeerStatus peer = peer(member.status(), partition);
        if (peer != null) {
          most = Math.max(most, peer.lacks());
          longest = peer.lacks() > 0 ? Math.max(longest, peer.behindMillis()) : longest;
          if (partition.replicas().contains(member.member().id())) {
            checked = checked.with(peer.compared());
            differing = Math.max(differing, peer.compared().differing());
          }
          silent = silent < 0 ? peer.silentMillis() : least(silent, peer.silentMillis());
        }
      }
      return new RepairView(
          node,
          lacks + most,
          partitions + (most > 0 ? 1 : 0),
          rebuilding + (partition.isRebuilding(node) ? 1 : 0),
          isDamaged(partition, told) ? damage(table, partition) : whyNot,
          longest,
          silent,
          answers,
          checked.with(differing));
    }

    private boolean isDamaged(PartitionDescriptor partition, List<Reply.MemberStatus> told) {
      for (Reply.MemberStatus member : told) {
        NodeStatus status = member.member().id().equals(node) ? member.status() : null;
        List<NodeStatus.ReplicaStatus> replicas = status == null ? List.of() : status.replicas();
        for (NodeStatus.ReplicaStatus replica : replicas) {
          if (replica.partition().equals(partition.id()) && replica.role().equals("damaged")) {
            return true;
          }
        }
      }
      return false;
    }

    private String damage(Table table, PartitionDescriptor partition) {
      String risk = RebuildSafety.riskWithHints(table.spec(), partition, node);
      return risk == null
          ? partition.id() + " is corrupt on this node and will be rebuilt"
          : partition.id()
              + " is corrupt on this node and is not being rebuilt: "
              + risk
              + " (gamut table rebuild "
              + table.name()
              + " --node "
              + node
              + " --force)";
    }

    private static long least(long one, long other) {
      return other < 0 ? one : Math.min(one, other);
    }

    /// How this node stands with a partition's replica on another.
    private NodeStatus.@Nullable PeerStatus peer(
        @Nullable NodeStatus status, PartitionDescriptor partition) {
      if (status == null) {
        return null;
      }
      for (NodeStatus.ReplicaStatus replica : status.replicas()) {
        if (replica.partition().equals(partition.id())) {
          for (NodeStatus.PeerStatus peer : replica.peers()) {
            if (peer.node().equals(node)) {
              return peer;
            }
          }
        }
      }
      return null;
    }

    boolean isWell() {
      return answers
          && rebuilding == 0
          && whyNot == null
          && (lacks == 0 || behindMillis < USUAL_MILLIS)
          && !isDifferent();
    }

    boolean isDifferent() {
      return check.differing() > 0;
    }

    String toText() {
      List<String> words = new ArrayList<>();
      words.add(
          lacks == 0
              ? "up to date"
              : Text.format(
                  "missing %,d %s in %,d %s, for %s%s",
                  lacks,
                  lacks == 1 ? "write" : "writes",
                  partitions,
                  partitions == 1 ? "partition" : "partitions",
                  seconds(behindMillis),
                  behindMillis < USUAL_MILLIS ? " (in flight)" : ""));
      if (rebuilding > 0) {
        words.add("rebuilding " + Text.count(rebuilding, "partition"));
      }
      if (whyNot != null) {
        words.add(whyNot);
      }
      if (!answers) {
        words.add("unreachable");
        words.add(silentMillis < 0 ? "never seen" : "last seen " + seconds(silentMillis) + " ago");
      }
      if (check.count() > 0) {
        words.add(check.toText());
      }
      return Text.format("  %-4s %s", node, String.join(", ", words));
    }

    private static String seconds(long millis) {
      return millis < 60_000
          ? Text.format("%.1f s", millis / 1_000.0)
          : Text.format("%d min %d s", millis / 60_000, millis / 1_000 % 60);
    }

    Map<String, Object> toMap() {
      return JsonFields.of(
          "node", node.toString(),
          "answers", answers,
          "lacks", lacks,
          "partitionsBehind", partitions,
          "rebuilding", rebuilding,
          "damaged", whyNot,
          "behindMillis", behindMillis,
          "silentMillis", silentMillis < 0 ? null : silentMillis,
          "comparedMillis", check.missing() > 0 ? null : check.agoMillis(),
          "differences", check.differing());
    }
  }
}
