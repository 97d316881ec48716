package dev.gamut.backup.repository;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.gamut.backup.BackupException;
import dev.gamut.backup.storage.BackupStorage;
import dev.gamut.base.Bytes;
import dev.gamut.base.RandomSource;
import dev.gamut.fuzz.FuzzTarget;
import dev.gamut.fuzz.JsonSamples;
import dev.gamut.model.ModelSamples;
import dev.gamut.model.TableSpec;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/// Checks that a backup manifest with a correct checksum is rejected only with [BackupException],
/// and that an accepted one survives a round trip.
public final class ManifestTarget implements FuzzTarget {
  @Override
  public List<Bytes> seeds(RandomSource random) {
    List<Bytes> seeds = new ArrayList<>();
    for (int i = 0; i < 10; i++) {
      String json = Bytes.wrap(ManifestCodec.encode(manifest(random))).toUtf8();
      seeds.add(Bytes.utf8(i % 2 == 0 ? json : json.replace("\"format\":2", "\"format\":1")));
    }
    return seeds;
  }

  private static Manifest manifest(RandomSource random) {
    String digest = BackupStorage.sha256(new byte[0]);
    TableSpec spec = ModelSamples.spec(random);
    var table =
        new Manifest.TableBackup(
            spec,
            List.of(new Manifest.SavedIndex("i", List.of("a"), random.chance(0.5))),
            List.of(
                new Manifest.Region("00", digest, 1, 2, List.of(new Manifest.Chunk(digest, 3)))),
            List.of(),
            random.chance(0.5) ? new Manifest.Migration(ModelSamples.spec(random), 1_000) : null,
            new Manifest.SavedFences(1, Map.of("lock", 2L)));
    return new Manifest(
        new ClusterLineage(
            "c", "i", List.of(new ClusterLineage.Ancestor("b", "h", "backup", 1_000))),
        "0.4.0",
        2_000,
        true,
        new Manifest.Numbers(1, 2),
        List.of("table " + spec.name() + ": unavailable"),
        List.of(table),
        List.of(new Manifest.SavedFlag("flag", 100, "[]")),
        List.of(new Manifest.SavedUser("user", "00", Map.of("t", "read"))));
  }

  @Override
  public List<Bytes> dictionary() {
    List<Bytes> tokens = new ArrayList<>(JsonSamples.dictionary());
    Stream.of(ClusterLineage.FLAG, ClusterLineage.INSTANCE_PREFIX, Manifest.RESTORE_FLAG)
        .map(Bytes::utf8)
        .forEach(tokens::add);
    return tokens;
  }

  @Override
  public boolean check(Bytes input) {
    Manifest manifest;
    try {
      manifest = decode(input.toByteArray());
    } catch (BackupException _) {
      return false;
    }
    assertEquals(manifest.missing(), manifest.outline().missing(), "outline");
    assertEquals(manifest, decode(ManifestCodec.encode(manifest)), "round trip");
    return true;
  }

  private static Manifest decode(byte[] encoded) {
    return ManifestCodec.decode(ManifestCodec.id(0, encoded), encoded);
  }
}
