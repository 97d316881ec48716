package dev.gamut.cli.data;

import dev.gamut.base.NameSuggestions;
import dev.gamut.base.NodeId;
import dev.gamut.cli.CommandException;
import dev.gamut.cli.TcpClient;
import dev.gamut.client.core.Call;
import dev.gamut.client.core.Reply;
import dev.gamut.model.Catalog;
import dev.gamut.model.Member;
import dev.gamut.model.Table;
import java.util.ArrayList;
import java.util.List;

/// How tables are shown.
public final class Tables {
  private Tables() {}

  /// The table of that name, or the error that names the nearest one.
  public static Table find(TcpClient client, String name, long timeoutNanos)
      throws InterruptedException {
    return client.ask(new Call.GetTable(name, timeoutNanos), Reply.TableIs.class).table();
  }

  /// The node of that name, `n3` or `3`, or the error that names the nearest one.
  public static NodeId node(Catalog catalog, String name) {
    String full = name.matches("[0-9]+") ? "n" + name : name;
    List<String> names = new ArrayList<>();
    for (Member member : catalog.members()) {
      if (member.id().toString().equals(full)) {
        return member.id();
      }
      names.add(member.id().toString());
    }
    List<NodeId> atHost =
        catalog.members().stream()
            .filter(each -> isAt(each.address(), name))
            .map(Member::id)
            .toList();
    if (atHost.size() == 1) {
      return atHost.getFirst();
    }
    if (!atHost.isEmpty()) {
      throw CommandException.usage(
          "several nodes are on the host " + name + ": " + atHost,
          "Specify the node ID, or HOST:PORT.");
    }
    throw CommandException.refused(
        "node " + name + " does not exist" + NameSuggestions.hint(full, names),
        "Available nodes: " + String.join(", ", names) + ".");
  }

  /// Returns whether a name is the HOST or HOST:PORT of an address.
  public static boolean isAt(String address, String name) {
    return address.equalsIgnoreCase(name)
        || address.replaceFirst(":[0-9]+$", "").equalsIgnoreCase(name);
  }
}
