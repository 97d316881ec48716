package dev.gamut.simulation.redis;

import static dev.gamut.simulation.redis.RedisScenario.SECOND;
import static dev.gamut.simulation.redis.RedisScenario.TABLE;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.base.Bytes;
import dev.gamut.client.core.Call;
import dev.gamut.redis.RedisHost;
import dev.gamut.redis.cluster.Broker;
import dev.gamut.redis.cluster.Topic;
import dev.gamut.redis.command.Publication;
import dev.gamut.simulation.redis.RedisScenario.Gateway;
import java.util.List;
import org.junit.jupiter.api.Test;

/// A subscriber that misses a message is disconnected.
final class MissedMessagesTest {
  private static final class Listener implements Broker.Subscriber {
    boolean isInterrupted;

    @Override
    public void deliver(Topic topic, Publication message) {
      assertNotEquals("lost", message.payload().toUtf8());
    }

    @Override
    public void interrupted() {
      isInterrupted = true;
    }
  }

  @Test
  void anExecutorFailsBeforeTheSubscribersNodeHasAttached() {
    RedisScenario.run(
        it -> {
          Gateway node = it.leader();
          Gateway next = it.after(node);
          Listener listener = new Listener();
          List<Topic> topics = List.of(new Topic(Topic.Kind.PATTERN, Bytes.utf8("n*")));
          Broker broker = node.service.broker();
          node.host.loop().post(() -> broker.subscribe(listener, RedisHost.NODE, topics, () -> {}));
          it.world.runFor(SECOND);
          it.world
              .network()
              .dropFrames(frame -> new String(frame.toByteArray(), ISO_8859_1).contains("lost"));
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
}
