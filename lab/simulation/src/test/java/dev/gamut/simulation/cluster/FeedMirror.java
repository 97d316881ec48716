package dev.gamut.simulation.cluster;

import static java.util.Objects.requireNonNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.client.core.Reply;
import dev.gamut.client.core.TableChange;
import dev.gamut.client.core.call.ChangeReader;
import dev.gamut.io.Loop;
import dev.gamut.model.ChangePosition;
import dev.gamut.model.Item;
import dev.gamut.simulation.world.SimulatedProcess;
import dev.gamut.simulation.world.SimulatedWorld;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// An application that mirrors table `t` from its change feed, and opens a reader for each page.
final class FeedMirror {
  /// The last delivered values of each key that exists.
  final Map<String, List<String>> items = new TreeMap<>();

  int changeCount;
  private final SimulatedWorld world;

  FeedMirror(SimulatedWorld world) {
    this.world = world;
  }

  /// Applies changes until the feed has caught up, and returns the position after them.
  ChangePosition catchUp(SimulatedApplicationClient client, ChangePosition from) {
    ChangePosition position = from;
    Reply reply = null;
    for (int i = 0; i < 20; i++) {
      reply = poll(client, position);
      if (reply instanceof Reply.Changes page) {
        page.changes().forEach(this::apply);
        position = page.position();
        if (page.isCaughtUp()) {
          return position;
        }
      }
    }
    throw new AssertionError("the reader never caught up: " + reply);
  }

  void apply(TableChange change) {
    changeCount++;
    String key = change.key().partitionKey().toUtf8();
    Item after = change.after();
    if (after == null) {
      items.remove(key);
    } else {
      items.put(key, after.siblings().stream().map(each -> each.value().asText()).toList());
    }
  }

  Reply poll(SimulatedApplicationClient client, ChangePosition from) {
    SimulatedProcess process = requireNonNull(client.machine().process());
    Loop loop = process.loops().getFirst();
    ChangePosition saved = ChangePosition.parse(from.toString());
    ChangeReader reader = new ChangeReader(client::submit, loop, process.clock(), "t", saved, -1);
    List<Reply> replies = new ArrayList<>();
    loop.post(() -> reader.nextOrNone(0, replies::add));
    long untilNanos = world.nowNanos() + 60 * MigratingCluster.SECOND;
    assertTrue(world.runUntil(() -> !replies.isEmpty(), untilNanos));
    loop.post(reader::close);
    return replies.getFirst();
  }
}
