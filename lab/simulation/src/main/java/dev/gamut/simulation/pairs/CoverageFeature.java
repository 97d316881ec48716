package dev.gamut.simulation.pairs;

import dev.gamut.model.TableOption;
import dev.gamut.model.TableOptions;
import dev.gamut.simulation.event.FaultKind;
import dev.gamut.wire.OperationKind;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;

/// Anything that can come to a table: a kind of operation, which may also be a change of the
/// catalog, an option that the table has, a fault, and an interface that is used.
public record CoverageFeature(Sort sort, String name) {
  /// The sorts of features.
  enum Sort {
    OPERATION,
    OPTION,
    FAULT,
    INTERFACE
  }

  /// The client library in a program of its own.
  public static final CoverageFeature LIBRARY = new CoverageFeature(Sort.INTERFACE, "library");

  /// The clients inside nodes, which HTTP and gRPC callers use: another one for each call.
  public static final CoverageFeature GATEWAY = new CoverageFeature(Sort.INTERFACE, "gateway");

  /// All that there are, each at its [#slot].
  public static final List<CoverageFeature> ALL = all();

  private static final Map<CoverageFeature, Integer> SLOTS = slots();

  static CoverageFeature of(OperationKind kind) {
    return new CoverageFeature(Sort.OPERATION, label(kind));
  }

  static CoverageFeature of(TableOption<?> option) {
    return new CoverageFeature(Sort.OPTION, option.name());
  }

  static CoverageFeature of(FaultKind kind) {
    return new CoverageFeature(Sort.FAULT, label(kind));
  }

  private static String label(Enum<?> constant) {
    return constant.name().toLowerCase(Locale.ROOT);
  }

  private static List<CoverageFeature> all() {
    List<CoverageFeature> all = new ArrayList<>();
    for (OperationKind kind : OperationKind.values()) {
      all.add(of(kind));
    }
    TableOptions.ALL.forEach(option -> all.add(of(option)));
    for (FaultKind kind : FaultKind.values()) {
      all.add(of(kind));
    }
    all.add(LIBRARY);
    all.add(GATEWAY);
    return List.copyOf(all);
  }

  private static Map<CoverageFeature, Integer> slots() {
    Map<CoverageFeature, Integer> slots = new HashMap<>();
    ALL.forEach(feature -> slots.put(feature, slots.size()));
    return slots;
  }

  int slot() {
    return Objects.requireNonNull(SLOTS.get(this), name);
  }

  /// As `pairs.txt` names it: `option ttl`.
  @Override
  public String toString() {
    return label(sort) + " " + name;
  }
}
