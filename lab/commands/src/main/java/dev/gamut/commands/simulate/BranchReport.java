package dev.gamut.commands.simulate;

import dev.gamut.base.DefensiveBranch;
import dev.gamut.commands.simulate.SimulationFormatter.CampaignTexts;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/// Reports how often a campaign took each defensive branch.
record BranchReport(Map<DefensiveBranch, Long> counts) {
  List<DefensiveBranch> neverTaken() {
    return counts.keySet().stream().filter(branch -> counts.getOrDefault(branch, 0L) == 0).toList();
  }

  /// Returns the lines to append to the summary of a campaign.
  ///
  /// @param detailed whether to list every branch instead of only the number taken
  String text(boolean detailed) {
    if (!detailed) {
      int taken = counts.size() - neverTaken().size();
      return "\ndefensive branches taken: " + taken + " of " + counts.size() + " (see --branches)";
    }
    List<String> taken =
        counts.entrySet().stream()
            .filter(count -> count.getValue() > 0)
            .map(count -> label(count.getKey()) + "\u00a0" + count.getValue())
            .toList();
    List<String> never = neverTaken().stream().map(BranchReport::label).toList();
    return paragraph("defensive branches taken", taken) + paragraph("never taken", never);
  }

  /// Adds the counts to the JSON fields of a campaign.
  void addTo(Map<String, Object> fields) {
    Map<String, Long> named = new LinkedHashMap<>();
    counts.forEach((branch, count) -> named.put(branch.name(), count));
    fields.put("branches", named);
    fields.put("neverTaken", neverTaken().stream().map(Enum::name).toList());
  }

  private static String paragraph(String title, List<String> items) {
    return items.isEmpty()
        ? ""
        : "\n" + CampaignTexts.wrapped(title + ": " + String.join(", ", items));
  }

  private static String label(DefensiveBranch branch) {
    return branch.name().toLowerCase(Locale.ROOT);
  }
}
