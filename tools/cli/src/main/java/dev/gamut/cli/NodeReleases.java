package dev.gamut.cli;

import dev.gamut.client.core.Reply;
import dev.gamut.wire.NodeStatus;
import dev.gamut.wire.Operation;
import java.util.List;

/// Refuses beforehand what nodes of an earlier release would answer by ending the connection.
public final class NodeReleases {
  private NodeReleases() {}

  /// Fails if a node that responds runs a release before 0.5.0.
  public static void requireSupported(List<Reply.MemberStatus> members) {
    for (Reply.MemberStatus each : members) {
      NodeStatus status = each.status();
      if (status != null && !status.supports(Operation.LAST_NUMBER_OF_0_5)) {
        throw CommandException.refused(
            each.member().id() + " runs a release before 0.5.0",
            "Upgrade all nodes first, or use the gamut command of that release.");
      }
    }
  }
}
