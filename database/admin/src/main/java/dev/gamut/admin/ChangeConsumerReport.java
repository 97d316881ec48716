package dev.gamut.admin;

import java.util.List;
import java.util.Map;
import java.util.function.Predicate;

/// The consumers of a cluster's change feeds at one moment.
///
/// @param all ordered by table and consumer
/// @param trouble why their positions could not be read; empty if they could
public record ChangeConsumerReport(List<ConsumerLag> all, String trouble) {
  public static final ChangeConsumerReport NONE = new ChangeConsumerReport(List.of(), "");

  public ChangeConsumerReport {
    all = List.copyOf(all);
  }

  public static ChangeConsumerReport unknown(String trouble) {
    return new ChangeConsumerReport(List.of(), trouble);
  }

  /// Returns the consumers of the tables that the predicate accepts.
  public ChangeConsumerReport only(Predicate<String> isTableShown) {
    return new ChangeConsumerReport(
        all.stream().filter(each -> isTableShown.test(each.table())).toList(), trouble);
  }

  /// Returns the lines that `gamut status` shows below a table.
  public List<String> toLines(String table) {
    return only(table::equals).all.stream().map(ConsumerLag::toText).toList();
  }

  /// Adds `consumers` to a JSON object, or `consumersTrouble` if they are not known.
  public void put(Map<String, Object> fields) {
    if (trouble.isEmpty()) {
      fields.put("consumers", all.stream().map(ConsumerLag::toMap).toList());
    } else {
      fields.put("consumersTrouble", trouble);
    }
  }

  /// Returns the consumers that degrade the cluster's health.
  List<ConsumerLag> failing() {
    return all.stream().filter(ConsumerLag::isFailing).toList();
  }
}
