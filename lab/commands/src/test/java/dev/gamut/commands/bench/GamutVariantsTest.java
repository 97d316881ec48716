package dev.gamut.commands.bench;

import static dev.gamut.bench.OperationType.GET;
import static dev.gamut.bench.OperationType.PUT;
import static dev.gamut.bench.OperationType.TRANSACTION;
import static dev.gamut.bench.OperationType.TRANSACTION_ACROSS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.bench.ClosedLoop.LoadPlan;
import dev.gamut.bench.OperationType;
import dev.gamut.bench.comparison.SystemUnderTest;
import dev.gamut.cli.local.PreparedNodes;
import dev.gamut.commands.bench.GamutVariants.Variant;
import dev.gamut.model.TableOptions;
import dev.gamut.model.TableSpec;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

final class GamutVariantsTest {
  private static List<Variant> variants(String options, OperationType... works) {
    String[] arguments = options.isEmpty() ? new String[0] : options.split(" ", -1);
    return CommandLine.populateCommand(new GamutVariants(), arguments)
        .of(ComparedSystem.ETCD, List.of(works));
  }

  private static List<String> suffixes(List<Variant> variants) {
    return variants.stream().map(Variant::suffix).toList();
  }

  private static TableSpec spec(Variant variant) {
    return variant.tables().apply("bench");
  }

  @Test
  void theDefaultVariantIsADefaultTable() {
    List<Variant> variants = variants("", PUT);
    assertEquals(List.of(""), suffixes(variants));
    assertEquals(TableSpec.consensus("bench").forNodes(3), spec(variants.getFirst()));
  }

  @Test
  void aTableWithLeasesRunsOnlyGetsIfThereIsOneWithout() {
    String options = "--partitions 8,1 --reads quorum,lease";
    List<Variant> variants = variants(options, PUT, GET);
    assertEquals(List.of("-8p", "-8p-lease", "-1p", "-1p-lease"), suffixes(variants));
    assertEquals(List.of(GET), variants.getLast().works());
    assertEquals(1, spec(variants.getLast()).partitionCount());
    assertEquals("lease", TableOptions.READS.of(spec(variants.getLast())));
    assertNull(TableOptions.READS.of(spec(variants.getFirst())));
    assertEquals(List.of("-8p", "-1p"), suffixes(variants(options, PUT)));
    assertEquals(List.of(PUT), variants("--reads lease", PUT).getFirst().works());
  }

  @Test
  void bothKindsOfChangeFeedCanBeMeasured() {
    List<Variant> variants = variants("--table change-feed --change-values old-and-new,new", PUT);
    assertEquals(List.of("-old-and-new", "-new"), suffixes(variants));
    assertTrue(variants.stream().allMatch(variant -> spec(variant).changesMillis() > 0));
    assertNull(TableOptions.CHANGE_VALUES.of(spec(variants.getFirst())));
    assertEquals("new", TableOptions.CHANGE_VALUES.of(spec(variants.getLast())));
  }

  @Test
  void theReportStatesHowTheNodesCompile() {
    assertEquals("without a class cache, compiler mode full", GamutSystem.describeJvm("java Main"));
    assertEquals(
        "with a class cache, compiler mode limited",
        GamutSystem.describeJvm("java -XX:FreqInlineSize=80 -XX:AOTCache=node.aot Main"));
    assertEquals("unknown JVM options", GamutSystem.describeJvm(""));
  }

  @Test
  @Tag("slow")
  @Timeout(300)
  @ExtendWith(PreparedNodes.class)
  void grpcWritesReachTheTablesOfASecondVariantOnTheSameNodes(@TempDir Path folder)
      throws Exception {
    List<Variant> variants = variants("--partitions 2,1", PUT, TRANSACTION, TRANSACTION_ACROSS);
    LoadPlan load = new LoadPlan(1, 20, 32, Duration.ofSeconds(1), 1);
    try (GamutSystem first = new GamutSystem(folder.resolve("data"), variants.getFirst(), 0);
        GamutSystem second = first.with(variants.getLast());
        GatewaySystem grpc = new GatewaySystem(second, true, ComparedSystem.ETCD.reach())) {
      for (SystemUnderTest system : SystemUnderTest.inStartOrder(List.of(grpc))) {
        system.start();
      }
      assertEquals(first.processes(), second.processes());
      assertEquals("gamut-grpc-1p", grpc.name());
      assertTrue(grpc.setting().endsWith("2 connections to the leader"), grpc.setting());
      for (OperationType work : variants.getLast().works()) {
        assertEquals(Optional.empty(), grpc.verify(work, load));
      }
    }
  }
}
