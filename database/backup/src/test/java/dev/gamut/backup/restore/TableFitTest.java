package dev.gamut.backup.restore;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.base.NodeId;
import dev.gamut.model.Acknowledgement;
import dev.gamut.model.Catalog;
import dev.gamut.model.Member;
import dev.gamut.model.PlacementRules;
import dev.gamut.model.Quorums;
import dev.gamut.model.TableSpec;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

final class TableFitTest {
  private static List<Member> nodes(String... sites) {
    return IntStream.range(0, sites.length)
        .mapToObj(i -> new Member(new NodeId(i + 1), "n" + i + ":1", "", sites[i]))
        .toList();
  }

  private static List<TableSpec> allTables() {
    List<TableSpec> all = new ArrayList<>();
    for (int replicas = 1; replicas <= 7; replicas++) {
      all.add(TableSpec.consensus("t").withReplicas(replicas));
      for (int sync = replicas / 2; sync < replicas; sync++) {
        all.add(
            TableSpec.singleLeader("t")
                .withReplicas(replicas)
                .with(Acknowledgement.semiSync(sync)));
      }
      for (int read = 1; read <= replicas; read++) {
        for (int write = 1; write <= replicas; write++) {
          Quorums quorums = Quorums.majorities(replicas).with(read, write);
          all.add(TableSpec.leaderless("t").withReplicas(replicas).with(quorums));
          all.add(TableSpec.multiLeader("t").withReplicas(replicas).with(quorums));
        }
      }
    }
    return all.stream().map(spec -> spec.withPartitions(1)).toList();
  }

  private static boolean overlap(TableSpec spec) {
    return spec.quorums().read() + spec.quorums().write() > spec.replicaCount();
  }

  @Test
  void aHomeSiteIsRetainedOnlyIfTheClusterHasIt() {
    TableSpec plain = TableSpec.consensus("t").forNodes(3).withLeaseReads(true);
    TableSpec saved = plain.withHome("eu");
    assertEquals(saved, TableFit.fit(saved, nodes("eu", "us", "ap")));
    assertEquals(plain, TableFit.fit(saved, nodes("a", "b", "c")));
    assertEquals(List.of("home unset instead of eu"), TableFit.differences(saved, plain));
  }

  @Test
  void everyTableFitsEveryClusterAndKeepsOverlappingQuorums() {
    for (List<Member> nodes :
        List.of(
            nodes(""),
            nodes("", ""),
            nodes("", "", "", ""),
            nodes("eu", "eu", "eu"),
            nodes("eu", "eu", "us"),
            nodes("eu", "eu", "eu", "us", "us", "us"))) {
      Catalog catalog = Catalog.first(new UUID(0, 0), nodes);
      for (TableSpec saved : allTables()) {
        TableSpec fitted = TableFit.fit(saved, nodes);
        assertNull(PlacementRules.fault(catalog, fitted));
        assertTrue(!overlap(saved) || overlap(fitted), saved + " became " + fitted);
        boolean fits = PlacementRules.fault(catalog, saved) == null;
        assertEquals(fits, TableFit.differences(saved, fitted).isEmpty(), saved.toString());
      }
    }
  }

  @Test
  void partitionsAreReducedOnlyIfTheTablesExceedTheReplicaLimit() {
    Catalog catalog = Catalog.first(new UUID(0, 0), nodes("", "", ""));
    TableSpec large = TableSpec.consensus("large").withPartitions(400).forNodes(3);
    TableSpec small = TableSpec.consensus("small").withPartitions(8).forNodes(3);
    List<TableSpec> tables = List.of(large, large, small);
    assertTrue(TableFit.partitionsMax(tables, catalog, 808) >= 400);
    assertEquals(71, TableFit.partitionsMax(tables, catalog, 200));
    assertEquals(1, TableFit.partitionsMax(tables, catalog, 1));
    assertEquals(small, TableFit.withPartitionsAtMost(small, 71));
    assertEquals(
        List.of("partitions 71 instead of 400"),
        TableFit.differences(large, TableFit.withPartitionsAtMost(large, 71)));
  }

  @Test
  void aRangeTableKeepsEvenlySpacedSplitPoints() {
    TableSpec table = TableSpec.consensus("t");
    TableSpec saved = table.byRange("b", "c", "d", "e", "f");
    assertEquals(table.byRange("c", "e"), TableFit.withPartitionsAtMost(saved, 3));
    assertEquals(List.of(), TableFit.withPartitionsAtMost(saved, 1).splitAt());
  }
}
