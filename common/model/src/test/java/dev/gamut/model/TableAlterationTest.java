package dev.gamut.model;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.gamut.base.Bytes;
import dev.gamut.base.NodeId;
import dev.gamut.base.PartitionId;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

final class TableAlterationTest {
  private static final List<TableSpec> KINDS =
      List.of(
          TableSpec.consensus("stock").withPartitions(4),
          TableSpec.singleLeader("stock").withPartitions(3),
          TableSpec.consensus("stock").byRange("m"),
          TableSpec.singleLeader("stock").byRange("g", "p"),
          TableSpec.local("stock").withPartitions(2));

  /// What only the other strategy or order of keys has, such as `acknowledge`, goes with it.
  @Test
  void aTableOfEachKindCanBecomeOneOfEachOther() {
    for (TableSpec from : KINDS) {
      for (TableSpec to : KINDS) {
        TableSpec copy =
            TableAlteration.between(from.forNodes(3), to).ofCopy(from.forNodes(3), List.of());
        assertEquals(to.strategy(), copy.strategy());
        assertEquals(to.partitionBy(), copy.partitionBy());
        assertEquals(to.partitionCount(), copy.partitionCount());
        assertEquals(to.splitAt(), copy.splitAt());
      }
    }
  }

  private static final List<Member> MEMBERS =
      IntStream.rangeClosed(1, 6)
          .mapToObj(i -> new Member(new NodeId(i), "n" + i + ":7400", "", i % 2 == 0 ? "eu" : "us"))
          .toList();

  private static TableSpec table(String options) {
    Map<String, String> said = new LinkedHashMap<>();
    options
        .lines()
        .flatMap(line -> Stream.of(line.split(" ", -1)))
        .map(each -> each.split("=", 2))
        .forEach(each -> said.put(each[0], each[1]));
    return TableOptions.create("t", said).forMembers(MEMBERS);
  }

  @Test
  void aCopyCanBeOfAnyKindWhateverOptionsItsTableHas() {
    List<TableSpec> kinds =
        Stream.of(
                "strategy=consensus ttl=1h changes=7d maxValueSize=1KiB defaultLevel=eventual",
                "strategy=consensus partitionBy=range splitAt=h,p replicas=5",
                "strategy=single-leader acknowledge=async whenOverloaded=scans=off",
                "strategy=single-leader acknowledge=semi-sync syncReplicas=2 whenTooFew=go-on",
                "strategy=single-leader acknowledge=sync partitions=2",
                "strategy=leaderless sloppy=true readQuorum=1 writeQuorum=1",
                "strategy=leaderless conditionalOnly=true",
                "strategy=leaderless conflict=counter replicas=5",
                "strategy=multi-leader conflict=add-wins replicas=2",
                "strategy=local partitions=3")
            .map(TableAlterationTest::table)
            .toList();
    for (TableSpec from : kinds) {
      for (TableSpec to : kinds) {
        assertEquals(
            to, TableAlteration.between(from, to).ofCopy(from, MEMBERS), from + " to " + to);
      }
    }
  }

  @Test
  void aCopyWithMoreReplicasHasMajoritiesAsQuorums() {
    TableAlteration five = TableAlteration.parse(Map.of("replicas", 5));
    assertEquals(
        table("strategy=leaderless replicas=5 ttl=1h"),
        five.ofCopy(table("strategy=leaderless ttl=1h"), MEMBERS));
  }

  @Test
  void aCopyWithTheSameReplicaCountKeepsItsQuorums() {
    TableAlteration change = TableAlteration.parse(Map.of("replicas", 3, "partitions", 32));
    assertEquals(
        table("strategy=leaderless replicas=3 writeQuorum=3 partitions=32"),
        change.ofCopy(table("strategy=leaderless replicas=3 writeQuorum=3"), MEMBERS));
  }

  @Test
  void whoeverMayNotReadATableDoesNotSeeWhereItWasDivided() {
    TableSpec now = table("partitions=1");
    PartitionDescriptor all =
        new PartitionDescriptor(
            new PartitionId(1), new TableId(1), 1, 1, Bytes.EMPTY, null, List.of(new NodeId(1)));
    TableSpec secret = table("partitionBy=range splitAt=ann@example.com");
    Table original =
        new Table(
            new TableId(1),
            secret,
            List.of(
                new PartitionDescriptor(
                    new PartitionId(1),
                    new TableId(1),
                    1,
                    1,
                    Bytes.EMPTY,
                    Key.encodedPrefix(secret.splitAt().getFirst()),
                    all.replicas()),
                new PartitionDescriptor(
                    new PartitionId(2),
                    new TableId(1),
                    1,
                    2,
                    Key.encodedPrefix(secret.splitAt().getFirst()),
                    null,
                    all.replicas())));
    Table converted =
        new Table(new TableId(1), TableCopy.inPlaceOf(original, now, 1, 9), List.of(all));
    assertEquals(secret, TableCopy.before(converted.spec()));
    assertEquals(
        table("partitionBy=range splitAt=hidden-0001"),
        TableCopy.before(converted.withoutKeys().spec()));
  }
}
