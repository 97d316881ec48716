package dev.gamut.admin;

import dev.gamut.base.NodeId;
import dev.gamut.base.PartitionId;
import dev.gamut.base.Text;
import dev.gamut.model.Member;
import dev.gamut.model.PartitionDescriptor;
import dev.gamut.model.Table;
import dev.gamut.wire.NodeStatus;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// How far one site of a multi-leader table is behind another.
///
/// @param writes of the other that none of its replicas is known to have
/// @param millis for how long the first of them has been missing; 0 when none is
public record SiteLag(String site, String of, long writes, long millis) {
  /// What is under way between sites that reach each other need not be told to who did not ask.
  private static final long REMARKABLE_MILLIS = 10_000;

  private static final SiteLag NONE = new SiteLag("", "", 0, 0);

  /// Of each site towards each other one, as far as the nodes that answer know; empty for tables
  /// whose replicas agree over all sites.
  ///
  /// @param told what the nodes said of themselves
  public static List<SiteLag> of(Table table, ObservedCluster told) {
    if (!table.spec().strategy().isOfSites()) {
      return List.of();
    }
    Map<NodeId, String> sites = new HashMap<>();
    told.members().forEach(each -> sites.put(each.member().id(), siteOf(each.member())));
    Map<PartitionId, Map<NodeId, NodeStatus.ReplicaStatus>> known = told.known().replicas();
    Map<String, SiteLag> all = new LinkedHashMap<>();
    for (PartitionDescriptor partition : table.partitions()) {
      Map<NodeId, NodeStatus.ReplicaStatus> replicas = known.getOrDefault(partition.id(), Map.of());
      List<List<NodeId>> groups = partition.sites(table.spec());
      for (List<NodeId> behind : groups) {
        for (List<NodeId> ahead : groups) {
          SiteLag lag = behind.equals(ahead) ? null : between(behind, ahead, replicas);
          if (lag != null) {
            String site = sites.getOrDefault(behind.getFirst(), "");
            String of = sites.getOrDefault(ahead.getFirst(), "");
            all.merge(site + " " + of, new SiteLag(site, of, lag.writes, lag.millis), SiteLag::and);
          }
        }
      }
    }
    return List.copyOf(all.values());
  }

  private static String siteOf(Member member) {
    return member.site().isEmpty() ? member.id().toString() : member.site();
  }

  private SiteLag and(SiteLag other) {
    return new SiteLag(site, of, writes + other.writes, Math.max(millis, other.millis));
  }

  /// Null when no replica that knows has answered.
  private static @Nullable SiteLag between(
      List<NodeId> behind, List<NodeId> ahead, Map<NodeId, NodeStatus.ReplicaStatus> replicas) {
    SiteLag most = null;
    for (NodeId node : ahead) {
      SiteLag least = least(replicas.get(node), behind, true);
      most = most == null || (least != null && least.writes > most.writes) ? least : most;
    }
    if (most != null) {
      return most;
    }
    // Those that have more do not answer: what the others have heard of them.
    SiteLag least = null;
    for (NodeId node : behind) {
      for (NodeId other : ahead) {
        SiteLag lacking = least(replicas.get(node), List.of(other), false);
        least =
            least == null || (lacking != null && lacking.writes < least.writes) ? lacking : least;
      }
    }
    return least;
  }

  /// The least that a replica says of some others.
  ///
  /// @param lacks whether that is what they lack, or else what it lacks of theirs
  private static @Nullable SiteLag least(
      NodeStatus.@Nullable ReplicaStatus by, List<NodeId> others, boolean lacks) {
    return by == null
        ? null
        : by.peers().stream()
            .filter(peer -> others.contains(peer.node()))
            .map(peer -> of(lacks ? peer.lacks() : peer.holds(), peer.behindMillis()))
            .min(Comparator.comparingLong(SiteLag::writes))
            .orElse(null);
  }

  private static SiteLag of(long writes, long millis) {
    return writes == 0 ? NONE : new SiteLag("", "", writes, millis);
  }

  /// What people read of it; nothing for tables whose replicas agree over all sites.
  ///
  /// @param isAsked whether to say, too, that nothing is missing
  public static List<String> toLines(Collection<SiteLag> all, boolean isAsked) {
    List<String> lines = new ArrayList<>();
    for (SiteLag lag : all) {
      if (lag.writes > 0 && (isAsked || lag.millis >= REMARKABLE_MILLIS)) {
        lines.add(
            Text.format(
                "  site %s is %,d %s behind %s, with a lag of %.1f s",
                Text.visible(lag.site),
                lag.writes,
                lag.writes == 1 ? "write" : "writes",
                Text.visible(lag.of),
                lag.millis / 1e3));
      }
    }
    if (lines.isEmpty() && isAsked && !all.isEmpty()) {
      lines.add("  every site has all writes of the other sites");
    }
    return lines;
  }

  public Map<String, Object> toMap() {
    Map<String, Object> fields = new LinkedHashMap<>();
    fields.put("site", site);
    fields.put("behind", of);
    fields.put("writes", writes);
    fields.put("millis", millis);
    return fields;
  }
}
