package dev.gamut.simulation.redis;

import static dev.gamut.simulation.redis.RedisScenario.SECOND;
import static dev.gamut.simulation.redis.RedisScenario.TABLE;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.util.Objects.requireNonNull;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.base.Buggify;
import dev.gamut.base.Bytes;
import dev.gamut.base.ClusterVersion;
import dev.gamut.client.core.Call;
import dev.gamut.model.Key;
import dev.gamut.model.Value;
import dev.gamut.redis.RedisHost;
import dev.gamut.redis.cluster.PubSubBroker;
import dev.gamut.redis.cluster.PubSubTopic;
import dev.gamut.redis.command.Job;
import dev.gamut.redis.command.PubSubMessage;
import dev.gamut.simulation.redis.RedisScenario.Gateway;
import dev.gamut.simulation.world.NetworkPartition;
import dev.gamut.simulation.world.SimulatedMachine;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/// A subscriber that misses a message is disconnected.
final class MissedMessagesTest {
  private static final class Listener implements PubSubBroker.Subscriber {
    boolean isInterrupted;

    @Override
    public void deliver(PubSubTopic topic, PubSubMessage message) {
      assertNotEquals("lost", message.payload().toUtf8());
    }

    @Override
    public void interrupted() {
      isInterrupted = true;
    }
  }

  /// Subscribes on a node, which never receives the message `lost`.
  private static Listener subscribe(RedisScenario it, Gateway node) {
    Listener listener = new Listener();
    List<PubSubTopic> topics = List.of(new PubSubTopic(PubSubTopic.Kind.PATTERN, Bytes.utf8("n*")));
    PubSubBroker broker = node.service.broker();
    node.host.loop().post(() -> broker.subscribe(listener, RedisHost.NODE, topics, () -> {}));
    it.world.runFor(SECOND);
    it.world
        .network()
        .dropFrames(frame -> new String(frame.toByteArray(), ISO_8859_1).contains("lost"));
    return listener;
  }

  private static void transfer(RedisScenario it, Gateway to) {
    it.admin.submit(new Call.ChooseLeader(TABLE, to.host.self(), SECOND), _ -> {});
    it.world.runFor(SECOND);
    assertEquals(to.host.self(), requireNonNull(to.service.master(TABLE)).node());
  }

  @Test
  void anExecutorFailsBeforeTheSubscribersNodeHasAttached() {
    RedisScenario.run(
        it -> {
          Gateway node = it.leader();
          Gateway next = it.after(node);
          Listener listener = subscribe(it, node);
          // Links are ordered, so the script holds back the confirmation of the attachment.
          next.host.loop().post(() -> next.service.shareScript(Bytes.utf8("--lost"), () -> {}));
          var _ = it.admin.await(new Call.ChooseLeader(TABLE, next.host.self(), SECOND));
          it.world.runFor(SECOND / 4);
          assertEquals("1", next.ask("publish", "news", "lost"));
          assertFalse(listener.isInterrupted);
          next.machine().kill();
          next.machine().restart();
          it.world.runFor(10 * SECOND);
          assertTrue(listener.isInterrupted, "the subscriber is disconnected");
        });
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void anExecutorFailsThatTheSubscribersNodeNeverContacts(boolean isLinkStalled) {
    RedisScenario.run(
        it -> {
          Gateway next = it.after(it.leader());
          Gateway node = it.after(next);
          Listener listener = subscribe(it, node);
          node.machine().pause(2 * SECOND);
          if (isLinkStalled) {
            next.host.loop().post(() -> next.service.shareScript(Bytes.utf8("--lost"), () -> {}));
          }
          transfer(it, next);
          assertEquals("1", next.ask("publish", "news", "lost"));
          next.machine().kill();
          next.machine().restart();
          it.world.runFor(10 * SECOND);
          assertTrue(listener.isInterrupted, "the subscriber is disconnected");
        });
  }

  /// Executors are not announced before the upgrade is finalized.
  @Test
  void aPausedNodeReadsOldFramesOfALinkThatHasBroken() {
    RedisScenario.run(
        ClusterVersion.V0_5,
        it -> {
          Gateway node = it.leader();
          Gateway next = it.after(node);
          Listener listener = subscribe(it, node);
          node.machine().pause(9 * SECOND / 2);
          it.world.runFor(7 * SECOND / 2);
          assertEquals(
              "0", next.ask("eval", "return redis.call('publish','news','lo'..'st')", "0"));
          it.world.runFor(10 * SECOND);
          assertTrue(listener.isInterrupted, "the subscriber is disconnected");
        });
  }

  @ParameterizedTest
  @EnumSource(
      value = ClusterVersion.class,
      names = {"V0_5", "V0_6"})
  void anIsolatedExecutorsSuccessorPublishesAndRestarts(ClusterVersion version) {
    RedisScenario.run(
        version,
        it -> {
          Gateway node = it.leader();
          Gateway next = it.after(node);
          List<SimulatedMachine> others = List.of(next.machine(), it.after(next).machine());
          Listener listener = subscribe(it, node);
          NetworkPartition cut = it.world.network().partition(List.of(node.machine()), others);
          it.world.runFor(SECOND);
          assertEquals(
              "1", next.ask("eval", "redis.call('publish','news','lo'..'st') return 1", "0"));
          for (SimulatedMachine machine : others) {
            machine.kill();
            machine.restart();
          }
          it.world.network().mend(cut);
          it.world.runFor(20 * SECOND);
          assertTrue(listener.isInterrupted, "the subscriber is disconnected");
        });
  }

  /// Makes the outcome of one commit unknown.
  private static final class Doubt implements Buggify.Controller {
    final AtomicBoolean isArmed = new AtomicBoolean();

    @Override
    public long valueOf(Buggify.Limit limit) {
      return limit.production();
    }

    @Override
    public boolean takes(Buggify.RarePath path) {
      return path.name().equals("redis.commit-in-doubt") && isArmed.getAndSet(false);
    }

    @Override
    public void fired(Buggify.Point point) {}
  }

  @Test
  void aCommitIsInDoubtBeforeTheSubscribersNodeHasAttached() {
    Doubt doubt = new Doubt();
    RedisScenario.run(
        it -> {
          Buggify.setController(doubt);
          Gateway first = it.leader();
          Gateway node = it.after(it.after(first));
          Listener listener = subscribe(it, node);
          node.machine().pause(2 * SECOND);
          transfer(it, it.after(first));
          doubt.isArmed.set(true);
          String script = "redis.call('incr','n') return redis.call('publish','news','lo'..'st')";
          it.world.network().dropFrames(_ -> false);
          assertEquals("1", first.ask("eval", script, "0"));
          it.world.runFor(10 * SECOND);
          assertTrue(listener.isInterrupted, "the subscriber is disconnected");
        });
  }

  @Test
  void transfersAndTheLossOfAFollowerDisconnectNobody() {
    RedisScenario.run(
        it -> {
          Listener listener = subscribe(it, it.gateway(1));
          var _ = it.leader();
          for (int node = 3; node > 0; node--) {
            it.put(Key.of("native"), Value.text("v"));
            transfer(it, it.gateway(node));
          }
          it.gateway(3).machine().supervise(false);
          it.gateway(3).machine().kill();
          it.world.runFor(5 * SECOND);
          transfer(it, it.gateway(2));
          Job job = it.gateway(1).command("set", "k", "v");
          it.gateway(3).machine().restart();
          it.world.runFor(5 * SECOND);
          assertEquals(
              "OK", it.gateway(1).send(RedisScenario.OTHER_TABLE, RedisHost.NODE, job).received());
          it.world.runFor(5 * SECOND);
          assertFalse(listener.isInterrupted);
        });
  }
}
