package dev.gamut.tutorial.live;

import dev.gamut.base.Invariant;
import dev.gamut.client.GamutException;
import dev.gamut.client.WriteResult;
import dev.gamut.model.TableSpec;
import dev.gamut.tutorial.live.LabTableMetrics.Ending;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;

/// The tables of the shop, each with what became of the requests to it. For use by any number of
/// threads at once.
final class LabTables {
  private final Map<String, LabTable> tables = new LinkedHashMap<>();

  /// @param stamps what was written to measure how old reads are
  record LabTable(TableSpec spec, LabTableMetrics figures, StalenessProbeLog stamps) {
    String name() {
      return spec.name();
    }
  }

  LabTables(List<TableSpec> specs, List<String> sites, long nowMillis) {
    for (TableSpec spec : specs) {
      tables.put(
          spec.name(),
          new LabTable(spec, new LabTableMetrics(sites, nowMillis), new StalenessProbeLog()));
    }
  }

  Collection<LabTable> all() {
    return tables.values();
  }

  LabTable table(String name) {
    return Invariant.requireGiven(tables.get(name), name);
  }

  /// Makes a call for a customer, and counts what became of it.
  ///
  /// @param names the tables that it is about
  /// @throws GamutException as the call does
  <T> T count(String site, List<String> names, boolean isWrite, Supplier<T> call) {
    long begun = System.nanoTime();
    Ending ending = Ending.REFUSED;
    try {
      T result = call.get();
      ending = result instanceof WriteResult.Unknown ? Ending.UNKNOWN : Ending.ANSWERED;
      return result;
    } catch (GamutException failure) {
      ending = endingOf(failure);
      throw failure;
    } finally {
      long nanos = System.nanoTime() - begun;
      long now = System.currentTimeMillis();
      for (String name : names) {
        LabTableMetrics figures = table(name).figures();
        figures.ended(site, ending, nanos, now);
        if (isWrite && ending == Ending.ANSWERED) {
          figures.wrote(now);
        }
      }
    }
  }

  /// That something is sold out is an answer.
  static Ending endingOf(GamutException failure) {
    return switch (failure) {
      case GamutException.UnknownOutcomeException _,
          GamutException.BrokenException _,
          GamutException.InterruptedCallException _ ->
          Ending.UNKNOWN;
      case GamutException.TransactionRefusedException _ -> Ending.ANSWERED;
      default -> Ending.REFUSED;
    };
  }
}
