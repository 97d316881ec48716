package dev.gamut.fuzz;

import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.management.ThreadMXBean;
import dev.gamut.backup.repository.ChunksTarget;
import dev.gamut.backup.repository.ManifestTarget;
import dev.gamut.base.Bytes;
import dev.gamut.base.Text;
import dev.gamut.gateway.http.HttpBodyTarget;
import dev.gamut.gateway.redis.RespTarget;
import dev.gamut.importing.records.CsvImportTarget;
import dev.gamut.importing.records.JsonImportTarget;
import dev.gamut.model.JsonTarget;
import dev.gamut.replication.leaderless.message.LeaderlessCodecs;
import dev.gamut.replication.paxos.PaxosCodecs;
import dev.gamut.replication.raft.message.RaftCodecs;
import dev.gamut.storage.StoredCodecs;
import dev.gamut.wire.WireCodecs;
import java.lang.management.ManagementFactory;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.stream.Stream;

/// Lists the fuzz targets, and applies the checks that all of them share.
final class FuzzTargets {
  private static final Map<String, Supplier<FuzzTarget>> TARGETS =
      new TreeMap<>(
          Map.ofEntries(
              Map.entry("frames", FrameTarget::new),
              Map.entry("wire", () -> new CodecTarget(WireCodecs.all())),
              Map.entry("replication", FuzzTargets::replication),
              Map.entry("stored", () -> new CodecTarget(StoredCodecs.all())),
              Map.entry("tokens", TokenTarget::new),
              Map.entry("resp", RespTarget::new),
              Map.entry("json", JsonTarget::new),
              Map.entry("http-body", HttpBodyTarget::new),
              Map.entry("json-import", JsonImportTarget::new),
              Map.entry("csv-import", CsvImportTarget::new),
              Map.entry("backup-manifest", ManifestTarget::new),
              Map.entry("backup-pieces", ChunksTarget::new)));

  private static final ThreadMXBean THREADS = (ThreadMXBean) ManagementFactory.getThreadMXBean();

  private FuzzTargets() {}

  private static FuzzTarget replication() {
    return new CodecTarget(
        Stream.of(RaftCodecs.all(), LeaderlessCodecs.all(), PaxosCodecs.all())
            .flatMap(List::stream)
            .toList());
  }

  static List<String> names() {
    return List.copyOf(TARGETS.keySet());
  }

  static FuzzTarget named(String name) {
    return Objects.requireNonNull(TARGETS.get(name), "unknown fuzz target " + name).get();
  }

  /// Checks one input of the fuzzer, after expanding its [Repetition].
  static void check(FuzzTarget target, Bytes compact) throws Exception {
    Bytes input = Repetition.expand(compact);
    long limit = target.allocationMax(input.length());
    if (allocated(target, input) > limit) {
      // The first run also counts the loading and instrumentation of classes.
      long bytes = allocated(target, input);
      assertTrue(
          bytes <= limit,
          Text.format("allocated %d bytes for an input of %d bytes", bytes, input.length()));
    }
  }

  private static long allocated(FuzzTarget target, Bytes input) throws Exception {
    long before = THREADS.getCurrentThreadAllocatedBytes();
    target.check(input);
    return THREADS.getCurrentThreadAllocatedBytes() - before;
  }
}
