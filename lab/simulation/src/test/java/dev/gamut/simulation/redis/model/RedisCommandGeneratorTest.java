package dev.gamut.simulation.redis.model;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.gamut.base.RandomSource;
import dev.gamut.redis.command.RedisCommandTable;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

final class RedisCommandGeneratorTest {
  private static final long NOW_MILLIS = 1_800_000_000_000L;

  private final RedisCommandTable commands = new RedisCommandTable();

  /// The commands of a connection, such as `SELECT` and `SUBSCRIBE`, are not in the table.
  @Test
  void everyCommandIsGenerated() {
    RedisCommandGenerator generator =
        new RedisCommandGenerator(
            RandomSource.seeded(1), new ModelDatabase(NOW_MILLIS), "k:", true);
    Set<String> missing = new TreeSet<>();
    commands.all().forEach(it -> missing.add(it.name()));
    for (int i = 0; i < 20_000; i++) {
      missing.remove(generator.next(true).getFirst());
    }
    assertEquals(Set.of(), missing, "add these commands to CommandModels");
  }
}
