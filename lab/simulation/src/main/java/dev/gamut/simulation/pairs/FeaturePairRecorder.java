package dev.gamut.simulation.pairs;

import dev.gamut.base.ByteReader;
import dev.gamut.base.Bytes;
import dev.gamut.base.MalformedException;
import dev.gamut.base.PartitionId;
import dev.gamut.io.Connection;
import dev.gamut.model.Catalog;
import dev.gamut.model.GlobalIndex;
import dev.gamut.model.PartitionDescriptor;
import dev.gamut.model.Table;
import dev.gamut.model.TableOption;
import dev.gamut.model.TableOptions;
import dev.gamut.model.TableSpec;
import dev.gamut.simulation.event.FaultKind;
import dev.gamut.simulation.event.FaultReport;
import dev.gamut.simulation.world.TappedConnections;
import dev.gamut.wire.CatalogChange;
import dev.gamut.wire.FrameSendTime;
import dev.gamut.wire.MessageBatch;
import dev.gamut.wire.Request;
import dev.gamut.wire.Response;
import dev.gamut.wire.Result;
import java.util.Arrays;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Notes which features meet in a run: two have if both came to one table within two seconds, the
/// time until all clients know a new catalog.
///
/// It hears what clients send, and what nodes answer: refused requests do not count. An option
/// counts for as long as the table has it, and a fault for all tables. Tables are known by name, so
/// one that is made anew meets what is left of the one before. What concerns no table comes to all.
public final class FeaturePairRecorder {
  private static final long NEAR_NANOS = 2_000_000_000L;
  private static final long CATALOG_NANOS = 100_000_000;
  private static final long NEVER = Long.MIN_VALUE / 2;

  private final LongSupplier nanos;
  private final Supplier<Catalog> catalogs;
  private final FeaturePairCounts pairs = new FeaturePairCounts();

  /// By table, when each feature last came to it.
  private final Map<String, long[]> tables = new HashMap<>();

  private final Map<PartitionId, String> partitions = new HashMap<>();
  private final Map<String, TableSpec> specs = new HashMap<>();
  private final Map<FaultKind, Long> faults = new EnumMap<>(FaultKind.class);
  private long catalogNanos = NEVER;
  private boolean isOn;

  /// @param nanos the time of the run
  /// @param catalogs the latest one
  public FeaturePairRecorder(LongSupplier nanos, Supplier<Catalog> catalogs) {
    this.nanos = nanos;
    this.catalogs = catalogs;
  }

  /// Begins to listen; without this nothing is noted, and it costs nothing.
  public void start() {
    isOn = true;
  }

  public FeaturePairCounts pairs() {
    return pairs;
  }

  /// Listens to what a client says to nodes.
  ///
  /// @param way the interface that its calls come by
  public Connection.Dialer heard(Connection.Dialer dialer, CoverageFeature way) {
    return isOn
        ? (address, handler) ->
            dialer.dial(address, new TappedConnections(handler, new Conversation(way)))
        : dialer;
  }

  /// Requests of one connection that have no answer yet.
  private final class Conversation implements TappedConnections.Tap {
    private final CoverageFeature way;
    private final Map<Long, Request> asked = new HashMap<>();

    Conversation(CoverageFeature way) {
      this.way = way;
    }

    @Override
    public void sends(Connection connection, Bytes requests) {
      ByteReader in = FrameSendTime.messages(requests);
      try {
        while (in.remaining() > 0) {
          Request request = Request.read(new ByteReader(MessageBatch.next(in)));
          asked.put(request.envelope().requestId(), request);
        }
      } catch (MalformedException e) {
        throw new IllegalStateException("a client sent what is no request", e);
      }
      connection.send(requests);
    }

    @Override
    public void receives(Bytes answers) {
      ByteReader in = FrameSendTime.messages(answers);
      try {
        while (in.remaining() > 0) {
          Response response = Response.read(new ByteReader(MessageBatch.next(in)));
          Request request = asked.remove(response.requestId());
          if (request != null && !(response.result() instanceof Result.Refused)) {
            came(request, way);
          }
        }
      } catch (MalformedException e) {
        throw new IllegalStateException("a node sent what is no answer", e);
      }
    }
  }

  private void came(Request request, CoverageFeature way) {
    refresh();
    Set<Integer> features = new HashSet<>();
    features.add(CoverageFeature.of(request.operation().kind()).slot());
    features.add(way.slot());
    String table = tableOf(request);
    if (table == null) {
      tables.keySet().forEach(each -> came(each, features));
    } else {
      came(table, features);
    }
  }

  /// Null for what concerns no table.
  private @Nullable String tableOf(Request request) {
    return switch (request.operation()) {
      case CatalogChange.CreateTable(TableSpec spec) -> spec.name();
      case CatalogChange.ReplicaChange change -> partitions.get(change.partition());
      case CatalogChange change -> change.table();
      default -> partitions.get(request.envelope().partition());
    };
  }

  private void refresh() {
    long now = nanos.getAsLong();
    if (now - catalogNanos < CATALOG_NANOS) {
      return;
    }
    catalogNanos = now;
    for (Table table : catalogs.get().tables().values()) {
      String name = GlobalIndex.ownerOf(table.name());
      if (name.equals(table.name())) {
        specs.put(name, table.spec());
      }
      for (PartitionDescriptor partition : table.partitions()) {
        partitions.put(partition.id(), name);
      }
    }
  }

  private void came(String table, Set<Integer> features) {
    long now = nanos.getAsLong();
    long[] last = tables.computeIfAbsent(table, _ -> never());
    Set<Integer> present = new HashSet<>(features);
    TableSpec spec = specs.get(table);
    if (spec != null) {
      for (TableOption<?> option : TableOptions.ALL) {
        Object value = option.of(spec);
        if (value != null && !value.equals(false)) {
          present.add(CoverageFeature.of(option).slot());
        }
      }
    }
    present.forEach(feature -> last[feature] = now);
    for (int feature : present) {
      for (int other = 0; other < last.length; other++) {
        if (now - last[other] <= NEAR_NANOS) {
          pairs.met(feature, other);
        }
      }
    }
  }

  private static long[] never() {
    long[] last = new long[CoverageFeature.ALL.size()];
    Arrays.fill(last, NEVER);
    return last;
  }

  /// Faults that happened since this was last asked have come to all tables.
  public void struck(FaultReport report) {
    if (!isOn) {
      return;
    }
    Set<Integer> features = new HashSet<>();
    for (FaultKind kind : FaultKind.values()) {
      Long before = faults.put(kind, report.count(kind));
      if (report.count(kind) > (before == null ? 0 : before)) {
        features.add(CoverageFeature.of(kind).slot());
      }
    }
    tables.keySet().forEach(table -> came(table, features));
  }
}
