package dev.gamut.admin;

import dev.gamut.client.core.Reply;
import dev.gamut.model.Degradation;
import dev.gamut.model.Table;
import dev.gamut.wire.NodeStatus;
import dev.gamut.wire.report.NodeReport;
import java.util.ArrayList;
import java.util.List;

/// Shows a table's policy for overload, and the nodes on which it is in effect.
///
/// @param nodes that give less at present
public record DegradationView(Degradation declared, List<String> nodes) {
  public static DegradationView of(Table table, List<Reply.MemberStatus> members) {
    List<String> nodes = new ArrayList<>();
    for (Reply.MemberStatus member : members) {
      NodeStatus status = member.status();
      if (status != null && NodeReport.of(status).isDegraded(table.id())) {
        nodes.add(member.member().id().toString());
      }
    }
    return new DegradationView(table.whenOverloaded(), List.copyOf(nodes));
  }

  public boolean isDeclared() {
    return !declared.equals(Degradation.NONE);
  }

  public boolean isOn() {
    return !nodes.isEmpty();
  }

  public String where() {
    return String.join(", ", nodes);
  }
}
