package dev.gamut.commands.scale;

import dev.gamut.base.JsonFields;
import dev.gamut.base.Text;
import dev.gamut.bench.host.StealTime;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// The measurements of a scale test, and the limits that some of them must keep.
final class ScaleTestReport {
  private final List<Measurement> measurements = new ArrayList<>();
  private final List<String> errors = new ArrayList<>();
  private final List<String> warnings = new ArrayList<>();
  private final Consumer<String> progress;

  /// @param subject a table or the cluster
  /// @param limit the highest acceptable value; null if the value is only reported
  record Measurement(
      String subject, String name, double value, String unit, @Nullable Double limit) {
    boolean isPassed() {
      return limit == null || value <= limit;
    }

    String toText() {
      String verdict =
          limit == null
              ? ""
              : Text.format("%s (limit %s)", isPassed() ? "ok" : "FAILED", format(limit));
      return Text.format("%-24s %-42s %10s %-8s %s", subject, name, format(value), unit, verdict)
          .stripTrailing();
    }

    Map<String, Object> toMap() {
      Map<String, Object> fields =
          JsonFields.of("subject", subject, "name", name, "value", value, "unit", unit);
      if (limit != null) {
        fields.put("limit", limit);
        fields.put("passed", isPassed());
      }
      return fields;
    }

    private static String format(double number) {
      return Text.format(number >= 100 || number == Math.rint(number) ? "%,.0f" : "%.2f", number);
    }
  }

  /// @param progress receives each measurement as soon as it is known
  ScaleTestReport(Consumer<String> progress) {
    this.progress = progress;
  }

  void add(String subject, String name, double value, String unit) {
    add(new Measurement(subject, name, value, unit, null));
  }

  void require(String subject, String name, double value, String unit, double limit) {
    add(new Measurement(subject, name, value, unit, limit));
  }

  private void add(Measurement measurement) {
    measurements.add(measurement);
    progress(measurement.toText());
  }

  /// Records the steal time of the run. A large share explains missed time limits, but does not
  /// fail the test.
  void addSteal(StealTime steal) {
    add("host", "CPU time stolen by the hypervisor", steal.percent(), "%");
    steal.warning("scale test").ifPresent(warnings::add);
  }

  /// Records a step that failed or returned wrong data.
  void error(String message) {
    errors.add(message);
    progress("FAILED: " + message);
  }

  void progress(String message) {
    progress.accept(message);
  }

  boolean isPassed() {
    return errors.isEmpty() && measurements.stream().allMatch(Measurement::isPassed);
  }

  List<String> toLines() {
    List<String> lines = new ArrayList<>(measurements.stream().map(Measurement::toText).toList());
    lines.addAll(warnings);
    errors.forEach(error -> lines.add("FAILED: " + error));
    lines.add(isPassed() ? "passed" : "FAILED");
    return lines;
  }

  Map<String, Object> toMap() {
    return JsonFields.of(
        "passed", isPassed(),
        "measurements", measurements.stream().map(Measurement::toMap).toList(),
        "errors", errors);
  }
}
