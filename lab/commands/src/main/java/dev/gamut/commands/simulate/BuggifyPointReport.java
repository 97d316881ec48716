package dev.gamut.commands.simulate;

import dev.gamut.commands.simulate.SimulationFormatter.CampaignTexts;
import java.util.List;
import java.util.Map;

/// Reports in how many runs of a campaign each buggify point fired.
record BuggifyPointReport(Map<String, Long> counts) {
  List<String> neverFired() {
    return counts.keySet().stream().filter(name -> counts.getOrDefault(name, 0L) == 0).toList();
  }

  /// Returns the lines to append to the summary of a campaign.
  ///
  /// @param detailed whether to list the points that never fired
  String text(boolean detailed) {
    List<String> never = neverFired();
    String total =
        "\nbuggify points fired: " + (counts.size() - never.size()) + " of " + counts.size();
    return detailed && !never.isEmpty()
        ? total + "\n" + CampaignTexts.wrapped("never fired: " + String.join(", ", never))
        : total;
  }

  void addTo(Map<String, Object> fields) {
    fields.put("points", counts);
    fields.put("neverFired", neverFired());
  }
}
