package dev.gamut.admin;

import dev.gamut.base.NodeId;
import dev.gamut.base.PartitionId;
import dev.gamut.base.Text;
import dev.gamut.client.core.Reply;
import dev.gamut.model.Catalog;
import dev.gamut.model.Member;
import dev.gamut.wire.NodeStatus;
import dev.gamut.wire.report.NodeReport;
import java.time.Instant;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Holds what was observed of a cluster at one time: its catalog, and the reachability and status
/// of its nodes.
///
/// @param catalog null when no node told it
/// @param nodes empty when it is not even known which there are; without those that have left the
///   cluster or are lost, which nobody is to start
/// @param members what each node said of itself
/// @param known the same, sorted
/// @param consumers none unless they were added with [#withConsumers]
public record ObservedCluster(
    @Nullable Catalog catalog,
    List<NodeReach> nodes,
    List<Reply.MemberStatus> members,
    PartitionView.Known known,
    ChangeConsumerReport consumers) {
  public ObservedCluster(
      @Nullable Catalog catalog, List<NodeReach> nodes, List<Reply.MemberStatus> members) {
    this(catalog, nodes, members, PartitionView.known(members), ChangeConsumerReport.NONE);
  }

  /// Returns a copy with the lag of the cluster's consumers.
  public ObservedCluster withConsumers(ChangeConsumerReport measured) {
    return new ObservedCluster(catalog, nodes, members, known, measured);
  }

  /// @param nodes all that are known of, wanted or not
  public static ObservedCluster of(
      @Nullable Catalog catalog, List<NodeReach> nodes, List<Reply.MemberStatus> members) {
    return new ObservedCluster(catalog, kept(catalog, nodes), members);
  }

  /// The name that a cluster has in answers.
  public static String nameOf(Catalog catalog) {
    return Text.format("%016x", catalog.cluster().getLeastSignificantBits());
  }

  /// The same as somebody may know it who may not know of every table. What is left tells nothing
  /// of the others, not even how many there are.
  ///
  /// @param isShown decides by a table's name
  public ObservedCluster shownTo(Predicate<String> isShown) {
    Catalog shown = catalog == null ? null : catalog.only(isShown);
    Set<PartitionId> partitions = new HashSet<>(Set.of(PartitionId.CATALOG));
    if (shown != null) {
      partitions.addAll(shown.partitions().keySet());
    }
    List<Reply.MemberStatus> told =
        members.stream()
            .map(
                each ->
                    new Reply.MemberStatus(
                        each.member(), only(partitions, each.status()), each.trouble()))
            .toList();
    return new ObservedCluster(shown, nodes, told).withConsumers(consumers.only(isShown));
  }

  private static @Nullable NodeStatus only(
      Set<PartitionId> partitions, @Nullable NodeStatus status) {
    return status == null ? null : NodeReport.of(status).restrictedTo(partitions::contains);
  }

  /// Those that are still wanted. A local cluster's files may name one that has left.
  private static List<NodeReach> kept(@Nullable Catalog catalog, List<NodeReach> nodes) {
    return catalog == null
        ? nodes
        : nodes.stream().filter(node -> isWanted(catalog.member(node.id()))).toList();
  }

  private static boolean isWanted(@Nullable Member member) {
    return member != null && member.state() != Member.State.LOST;
  }

  /// What a node says of itself; null for one that does not answer.
  public @Nullable NodeStatus status(NodeId node) {
    return known.nodes().get(node);
  }

  /// Null for a node that nobody is to start.
  @Nullable NodeReach reach(NodeId node) {
    return nodes.stream().filter(each -> each.id().equals(node)).findFirst().orElse(null);
  }

  Set<NodeId> answering() {
    return nodes.stream()
        .filter(NodeReach::answers)
        .map(NodeReach::id)
        .collect(Collectors.toUnmodifiableSet());
  }

  /// The partitions that a node leads, as it says itself. One that reaches no majority any more
  /// gives that up within an election timeout.
  Set<PartitionId> led() {
    return members.stream()
        .map(Reply.MemberStatus::status)
        .filter(Objects::nonNull)
        .flatMap(status -> status.replicas().stream())
        .filter(replica -> replica.role().equals("leader"))
        .map(NodeStatus.ReplicaStatus::partition)
        .collect(Collectors.toUnmodifiableSet());
  }

  /// A node, and whether it answers.
  ///
  /// @param address where clients reach it
  /// @param since when it stopped to answer; null for one that answers, or if nobody knows
  public record NodeReach(NodeId id, String address, State state, @Nullable Instant since) {
    /// What a client says of a refused connection.
    private static final String REFUSED = "connection refused";

    /// Those that do not answer are ordered by how soon they may do so again.
    public enum State {
      ANSWERS,
      /// Its process has begun only lately.
      STARTING,
      PAUSED,
      STOPPED,
      /// Its process runs.
      SILENT,
      /// `gamut cut` keeps what it says from arriving.
      CUT_OFF,
      /// On another host: nobody here knows more.
      UNREACHED
    }

    public NodeReach(NodeId id, String address, State state) {
      this(id, address, state, null);
    }

    /// As nodes look to whoever only has their answers.
    public static List<NodeReach> of(List<Reply.MemberStatus> members) {
      return members.stream()
          .map(
              each ->
                  new NodeReach(
                      each.member().id(),
                      each.member().address(),
                      each.status() == null ? State.UNREACHED : State.ANSWERS))
          .toList();
    }

    /// As a node looks to another one, which cannot look at its process. On the same machine a
    /// refused connection shows that there is none; elsewhere a firewall may have refused it.
    ///
    /// @param cutSites from which nothing arrives here
    /// @param since when it stopped to answer; null if nobody knows
    public static NodeReach seen(
        Reply.MemberStatus told, Set<String> cutSites, @Nullable Instant since) {
      Member member = told.member();
      State state =
          told.status() != null
              ? State.ANSWERS
              : cutSites.contains(member.site())
                  ? State.CUT_OFF
                  : !UnencryptedClusterWarning.isLoopback(member.address())
                      ? State.UNREACHED
                      : told.trouble().contains(REFUSED) ? State.STOPPED : State.SILENT;
      return new NodeReach(
          member.id(), member.address(), state, state == State.ANSWERS ? null : since);
    }

    boolean isStopped() {
      return state == State.STOPPED;
    }

    public boolean answers() {
      return state == State.ANSWERS;
    }

    /// Whether it runs here, and has not answered yet.
    public boolean mayAnswer() {
      return state == State.SILENT || state == State.STARTING;
    }
  }
}
