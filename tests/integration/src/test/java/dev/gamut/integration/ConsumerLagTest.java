package dev.gamut.integration;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.admin.ChangeConsumerReport;
import dev.gamut.admin.ClusterHealth;
import dev.gamut.admin.ConsumerLag;
import dev.gamut.admin.ConsumerLag.State;
import dev.gamut.admin.ConsumerLagReader;
import dev.gamut.admin.ObservedCluster;
import dev.gamut.admin.ObservedCluster.NodeReach;
import dev.gamut.client.ChangeEvent;
import dev.gamut.client.EmbeddedCluster;
import dev.gamut.client.EmbeddedConfig;
import dev.gamut.client.Gamut;
import dev.gamut.client.Table;
import dev.gamut.client.WriteResult;
import dev.gamut.client.core.Reply;
import dev.gamut.model.ChangePosition;
import dev.gamut.model.TableSpec;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// Consumer lag, measured as if ten minutes had passed since the last write.
@Timeout(value = 90, unit = TimeUnit.SECONDS)
@Tag("slow")
final class ConsumerLagTest {
  private static final Duration DAY = Duration.ofDays(1);
  private static final long LATER_MILLIS = 600_000;

  private static EmbeddedCluster cluster;
  private static Gamut gamut;

  @BeforeAll
  static void start() {
    cluster =
        Gamut.embedded(EmbeddedConfig.inMemory().withNodes(3).withSites("eu", "us").withHttp());
    gamut = cluster.client();
    gamut.createTable(TableSpec.local("clock").withPartitions(1));
  }

  @AfterAll
  static void stop() {
    cluster.close();
  }

  static Stream<TableSpec> strategies() {
    return Stream.of(
        TableSpec.consensus("consensus"),
        TableSpec.singleLeader("single"),
        TableSpec.leaderless("leaderless").lastWriterWins(),
        TableSpec.multiLeader("multi").lastWriterWins(),
        TableSpec.local("local"));
  }

  /// Takes the current time from the timestamp of a write.
  private static ChangeConsumerReport measure(long laterMillis) {
    WriteResult.Applied tick = (WriteResult.Applied) gamut.table("clock").put("now", "");
    long nowMillis = tick.version().time().millis();
    return ConsumerLagReader.read(
        gamut::send, gamut.catalog(), 20_000_000_000L, nowMillis + laterMillis);
  }

  /// Skips measurements in the state `UNKNOWN`, whose lag is only a lower bound.
  private static ConsumerLag await(Table table, Predicate<ConsumerLag> condition) {
    while (true) {
      List<ConsumerLag> found = measure(LATER_MILLIS).only(table.name()::equals).all();
      if (found.size() == 1
          && found.getFirst().state() != State.UNKNOWN
          && condition.test(found.getFirst())) {
        return found.getFirst();
      }
      LockSupport.parkNanos(20_000_000);
    }
  }

  private static ObservedCluster observe(Table table) {
    List<Reply.MemberStatus> members = gamut.status();
    return ObservedCluster.of(gamut.catalog(), NodeReach.of(members), members)
        .withConsumers(measure(LATER_MILLIS).only(table.name()::equals));
  }

  private static Thread consume(Table table, Consumer<ChangeEvent> handler) {
    return Thread.ofVirtual().start(() -> gamut.consumer("mailer").run(table, handler));
  }

  private static void end(Thread consumer) throws InterruptedException {
    consumer.interrupt();
    consumer.join();
  }

  /// Returns a table whose consumer has handled everything and was stopped.
  private static Table caughtUp(TableSpec spec) throws InterruptedException {
    Table table = gamut.createTable(spec.withPartitions(1).withChanges(DAY));
    table.put("a", "1");
    BlockingQueue<ChangeEvent> seen = new LinkedBlockingQueue<>();
    Thread consumer = consume(table, seen::add);
    assertEquals("a", seen.take().keyText());
    assertEquals(State.RUNNING, await(table, lag -> lag.lagMillis() == 0).state());
    end(consumer);
    return table;
  }

  @ParameterizedTest
  @MethodSource("strategies")
  void theLagIsTheAgeOfTheOldestUnhandledChange(TableSpec spec) throws InterruptedException {
    Table table = caughtUp(spec);
    assertEquals(
        new ConsumerLag("mailer", spec.name(), State.STOPPED, 0, 0, List.of()),
        await(table, _ -> true));
    table.put("b", "2");
    ConsumerLag behind = await(table, lag -> lag.partitionsBehind() == 1);
    assertEquals(State.STOPPED, behind.state());
    assertEquals(LATER_MILLIS, (double) behind.lagMillis(), 90_000);
  }

  @Test
  void aFailingHandlerDegradesTheHealthOnceItHasFailedForLong() throws InterruptedException {
    Table table = caughtUp(TableSpec.consensus("orders"));
    table.put("poison", "2");
    Thread consumer =
        consume(
            table,
            _ -> {
              throw new IllegalStateException("poison");
            });
    assertEquals(List.of(0), await(table, lag -> lag.state() == State.STUCK).stuckPartitions());
    assertEquals(State.RUNNING, measure(0).only("orders"::equals).all().getFirst().state());

    ObservedCluster facts = observe(table);
    ClusterHealth health = ClusterHealth.of(facts, "");
    assertEquals(ClusterHealth.State.DEGRADED, health.state());
    assertTrue(
        health.what().contains("consumer mailer is stuck in partition 0 of orders"), health.what());
    assertEquals(List.of(), facts.shownTo("other"::equals).consumers().all());
    end(consumer);
  }

  @Test
  void changesAfterAConversionCountAsLag() throws InterruptedException {
    Table table = caughtUp(TableSpec.consensus("converted"));
    assertTrue(table.convert(spec -> spec.withPartitions(2), Duration.ofSeconds(60)));
    assertEquals(0, await(table, lag -> lag.state() == State.STOPPED).lagMillis());
    table.put("b", "2");
    assertEquals(1, await(table, lag -> lag.lagMillis() > 0).partitionsBehind());
    Thread consumer = consume(table, _ -> {});
    var _ = await(table, lag -> lag.state() == State.RUNNING && lag.lagMillis() == 0);
    end(consumer);
  }

  @Test
  void partitionsBeforeAndAfterAConversionAreNotAddedUp() throws InterruptedException {
    Table table = caughtUp(TableSpec.consensus("both"));
    table.put("b", "2");
    assertTrue(table.convert(spec -> spec.withPartitions(2), Duration.ofSeconds(60)));
    table.put("b", "3");
    assertEquals(1, await(table, lag -> lag.state() == State.STOPPED).partitionsBehind());
  }

  @Test
  void positionsInADroppedTableDoNotHideThoseInItsSuccessor() throws InterruptedException {
    Table dropped = caughtUp(TableSpec.consensus("reused"));
    assertTrue(dropped.convert(spec -> spec.withPartitions(2), Duration.ofSeconds(60)));
    gamut.consumer("mailer").restart(dropped, ChangePosition.START);
    gamut.dropTable("reused");
    Table table =
        gamut.createTable(TableSpec.consensus("reused").withPartitions(1).withChanges(DAY));
    table.put("a", "1");
    var _ = await(table, lag -> lag.state() == State.EXPIRED);
    gamut.consumer("mailer").restart(table, ChangePosition.START);
    BlockingQueue<ChangeEvent> seen = new LinkedBlockingQueue<>();
    Thread consumer = consume(table, seen::add);
    assertEquals("a", seen.take().keyText());
    end(consumer);
    table.put("b", "2");
    assertEquals(1, measure(LATER_MILLIS).only("reused"::equals).all().size());

    assertTrue(table.convert(spec -> spec.withPartitions(2), Duration.ofSeconds(60)));
    var fromNow = gamut.consumer("mailer").from(ChangePosition.NOW);
    consumer = Thread.ofVirtual().start(() -> fromNow.run(table, seen::add));
    assertEquals("b", seen.take().keyText());
    end(consumer);
  }

  @Test
  void aRestartedConsumerLagsAndOneThatMissedChangesHasExpired() throws InterruptedException {
    Table table = caughtUp(TableSpec.consensus("gap"));
    table.alter(spec -> spec.withChanges(Duration.ZERO));
    table.put("b", "2");
    table.alter(spec -> spec.withChanges(DAY));
    var _ = await(table, lag -> lag.state() == State.EXPIRED);
    ClusterHealth health = ClusterHealth.of(observe(table), "");
    assertEquals(ClusterHealth.State.DEGRADED, health.state());
    assertTrue(health.what().contains("consumer mailer has missed changes of gap"), health.what());
    table.put("c", "3");
    gamut.consumer("mailer").restart(table, ChangePosition.START);
    assertEquals(State.STOPPED, await(table, lag -> lag.lagMillis() > 0).state());
  }

  @Test
  void everyNodeReportsTheLagInItsMetricsAndOverview() throws Exception {
    Table table = caughtUp(TableSpec.consensus("shown"));
    table.put("b", "2");
    String labels = "{consumer=\"mailer\",table=\"shown\"}";
    for (String address : cluster.httpAddresses()) {
      Scrape page = HttpCalls.metrics(address);
      while (!page.has("gamut_consumer_lag_seconds" + labels)
          || page.value("gamut_consumer_lag_seconds" + labels) == 0) {
        LockSupport.parkNanos(100_000_000);
        page = HttpCalls.metrics(address);
      }
      assertEquals(1, page.value("gamut_consumer_partitions_behind" + labels));
      assertEquals(
          1,
          page.value(
              "gamut_consumer_state{consumer=\"mailer\",state=\"stopped\",table=\"shown\"}"));
      String overview = HttpCalls.get("http://" + address + "/v1/cluster").body();
      assertTrue(
          overview.contains("{\"consumer\":\"mailer\",\"table\":\"shown\",\"state\":"), overview);
    }
  }
}
