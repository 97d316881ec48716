package dev.gamut.cli.local;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.gamut.cli.local.ServeCommand.NodeJvm;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class LocalRedisTest {
  @Test
  void replacingTheDatabasesReportsTheOmittedTables(@TempDir Path directory) throws IOException {
    ClusterFile file = ClusterFile.fresh(ClusterFile.membersFrom(31_180, 1), 1, 768);
    LocalCluster cluster = LocalCluster.create(directory, file, NodeJvm.ofThisProcess());
    cluster.prepare(new LocalRedis(null, List.of("a", "b")), cluster.nodes());
    cluster.configure(cluster.nodes().getFirst(), null);

    assertEquals(List.of(), new LocalRedis(null, List.of()).warnings(cluster));
    assertEquals(
        List.of("with these --redis-databases, Redis clients no longer see b"),
        new LocalRedis(null, List.of("a", "c")).warnings(cluster));
  }
}
