package dev.gamut.admin;

import dev.gamut.base.NodeId;
import dev.gamut.base.Release;
import dev.gamut.base.Text;
import dev.gamut.client.core.Reply;
import dev.gamut.model.Catalog;
import dev.gamut.model.Member;
import dev.gamut.wire.NodeStatus;
import dev.gamut.wire.report.NodeReport;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Annotates a node's status: whether it is joining or leaving, whether it runs an older release,
/// and which nodes send it no requests.
public record NodeStatusAnnotations(ObservedCluster facts) {
  /// The node's membership state and release, to append to its row. Empty for an ordinary node.
  public String toText(NodeId node) {
    return String.join("", membership(node).stream().map(note -> ", " + note).toList());
  }

  List<String> of(NodeId node) {
    return Stream.concat(membership(node).stream(), activity(node).stream()).toList();
  }

  private List<String> membership(NodeId node) {
    List<String> notes = new ArrayList<>();
    Member member = member(node);
    if (member == null && facts.catalog() != null) {
      notes.add("no member");
    } else if (member != null && member.state() != Member.State.ACTIVE) {
      notes.add(member.state().label());
    }
    if (isOlder(node)) {
      Release release = release(node);
      notes.add(release == null ? "earlier release" : "release " + release);
    }
    return notes;
  }

  /// Replica transfers and open circuit breakers, one line each. They are too long for the row.
  public List<String> activity(NodeId node) {
    List<String> notes = new ArrayList<>();
    NodeStatus status = facts.status(node);
    NodeReport.Transfers transfers =
        status == null ? NodeReport.Transfers.NONE : NodeReport.of(status).transfers();
    long running = transfers.running();
    long waiting = transfers.waiting();
    if (running + waiting > 0) {
      notes.add(
          Text.format(
              "receiving %s (%s so far%s)",
              Text.count(running, "replica"),
              Text.size(transfers.runningBytes()),
              waiting == 0 ? "" : "; " + waiting + " more waiting"));
    }
    List<String> by = avoidedBy(node);
    if (!by.isEmpty()) {
      notes.add("avoided by " + String.join(", ", by));
    }
    return notes;
  }

  public void put(NodeId node, Map<String, Object> fields) {
    Member member = member(node);
    if (member != null) {
      fields.put("membership", member.state().label());
    }
    Release release = release(node);
    if (release != null) {
      fields.put("release", release.toString());
    }
    fields.put("hasEarlierRelease", isOlder(node));
    fields.put("avoidedBy", avoidedBy(node));
  }

  private @Nullable Member member(NodeId node) {
    Catalog catalog = facts.catalog();
    return catalog == null ? null : catalog.member(node);
  }

  private @Nullable Release release(NodeId node) {
    NodeStatus status = facts.status(node);
    return status == null ? null : status.release();
  }

  /// Whether it answers, and another node runs a later release.
  private boolean isOlder(NodeId node) {
    Release newest =
        facts.members().stream()
            .map(Reply.MemberStatus::status)
            .filter(Objects::nonNull)
            .map(NodeStatus::release)
            .filter(Objects::nonNull)
            .max(Comparator.naturalOrder())
            .orElse(null);
    Release own = release(node);
    return newest != null
        && facts.status(node) != null
        && (own == null || own.compareTo(newest) < 0);
  }

  /// The nodes whose circuit breaker towards this one is not closed.
  private List<String> avoidedBy(NodeId node) {
    return facts.members().stream()
        .map(Reply.MemberStatus::status)
        .filter(Objects::nonNull)
        .filter(status -> NodeReport.of(status).isBreakerOpen(node))
        .map(status -> status.node().toString())
        .toList();
  }
}
