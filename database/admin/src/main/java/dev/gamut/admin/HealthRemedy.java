package dev.gamut.admin;

import dev.gamut.admin.ObservedCluster.NodeReach;
import dev.gamut.base.Text;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// What to do about something that is wrong.
///
/// @param text in words; empty when the command says it all
/// @param command that does it; null when none does
public record HealthRemedy(String text, @Nullable String command) {
  /// The commands that bring back as many nodes as are needed, or which nodes to see to.
  ///
  /// @param silent nodes that would help
  /// @param needed how many of them
  /// @param dataOption see [SuggestedCommandSuffix]
  static List<HealthRemedy> of(List<NodeReach> silent, int needed, String dataOption) {
    List<NodeReach> unreached =
        silent.stream().filter(node -> node.state() == NodeReach.State.UNREACHED).toList();
    if (!unreached.isEmpty() && unreached.size() == silent.size()) {
      String between = needed < silent.size() ? " or " : " and ";
      return List.of(
          new HealthRemedy(start(silent.size(), needed) + ": " + addresses(silent, between), null));
    }
    Map<NodeReach.State, List<NodeReach>> byState = new TreeMap<>();
    silent.stream()
        .sorted(Comparator.comparing(NodeReach::state))
        .limit(needed)
        .forEach(node -> byState.computeIfAbsent(node.state(), _ -> new ArrayList<>()).add(node));
    List<HealthRemedy> remedies = new ArrayList<>();
    byState.remove(NodeReach.State.CUT_OFF);
    byState.forEach(
        (state, reached) -> {
          long alike = silent.stream().filter(node -> node.state() == state).count();
          remedies.add(of(state, reached, start(alike, reached.size()), dataOption));
        });
    return remedies;
  }

  /// @param start how to say that they are to be started
  private static HealthRemedy of(
      NodeReach.State state, List<NodeReach> reached, String start, String dataOption) {
    List<String> nodes = reached.stream().map(node -> node.id().toString()).toList();
    String names = String.join(" ", nodes) + dataOption;
    boolean isLocal = SuggestedCommandSuffix.isLocal(dataOption);
    return switch (state) {
      case STARTING -> new HealthRemedy("Wait for " + String.join(", ", nodes), null);
      case PAUSED ->
          new HealthRemedy(
              String.join(", ", nodes) + (nodes.size() == 1 ? " is" : " are") + " paused",
              "gamut local resume " + names);
      case STOPPED, UNREACHED ->
          isLocal && state == NodeReach.State.STOPPED
              ? new HealthRemedy(start, "gamut local start " + names)
              : new HealthRemedy(start + ": " + addresses(reached, " and "), null);
      case SILENT, CUT_OFF, ANSWERS ->
          new HealthRemedy(
              nodes.getFirst() + " is running but does not respond; check its log",
              isLocal ? "gamut local logs " + nodes.getFirst() + dataOption : null);
    };
  }

  private static String addresses(List<NodeReach> nodes, String between) {
    return nodes.stream()
        .map(node -> node.id() + " at " + node.address())
        .collect(Collectors.joining(between));
  }

  private static String start(long silent, int needed) {
    return needed >= silent
        ? silent == 1 ? "Start it" : "Start them"
        : needed == 1 ? "Start one" : Text.format("Start %d of them", needed);
  }

  /// On one line: `Start it: gamut local start n3`.
  public String toText() {
    return command == null ? text : text.isEmpty() ? command : text + ": " + command;
  }

  /// Each on a line of its own.
  public static String toText(List<HealthRemedy> remedies) {
    return String.join("\n", remedies.stream().map(HealthRemedy::toText).toList());
  }

  public Map<String, Object> toMap() {
    Map<String, Object> fields = new LinkedHashMap<>();
    fields.put("text", text);
    if (command != null) {
      fields.put("command", command);
    }
    return fields;
  }
}
