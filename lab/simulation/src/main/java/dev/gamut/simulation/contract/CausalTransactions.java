package dev.gamut.simulation.contract;

import dev.gamut.base.Invariant;
import dev.gamut.client.Gamut;
import dev.gamut.client.GamutException;
import dev.gamut.client.ReadOptions;
import dev.gamut.client.Session;
import dev.gamut.client.Table;
import dev.gamut.client.WriteOptions;
import dev.gamut.client.WriteResult;
import dev.gamut.contract.driver.Request;
import dev.gamut.contract.driver.Result;
import dev.gamut.model.Key;
import dev.gamut.model.Level;
import dev.gamut.model.Value;
import dev.gamut.simulation.world.NetworkPartition;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/// Checks causality across tables (guarantee 9). A session writes to an isolated leaderless
/// replica, and a chain of transactions depends on that write. A `causal` read at the end of the
/// chain must see the write or fail, and must see it after the network partition.
record CausalTransactions(Epilogue epilogue, JavaCommands commands) {
  private static final String CAUSES = "causes";
  private static final String EFFECTS = "effects";
  private static final Key CAUSE = Key.of("cause");
  private static final Value VALUE = Value.document("{}");
  private static final ReadOptions LINEARIZABLE = ReadOptions.DEFAULT.at(Level.linearizable());
  private static final ReadOptions CAUSAL = ReadOptions.DEFAULT.at(Level.causal());

  void run() {
    List<String> majority = new ArrayList<>(epilogue.nodes);
    create(CAUSES, Map.of("strategy", "leaderless", "replicas", "3", "partitions", "1"));
    create(EFFECTS, Map.of("replicas", "3", "partitionBy", "range", "splitAt", "b"));
    var causes = Objects.requireNonNull(commands.gamut().catalog().table(CAUSES));
    String isolated =
        causes.partitions().getFirst().replicas().get(epilogue.random.below(3)).toString();
    majority.remove(isolated);
    Gamut pinned = epilogue.connect(List.of(isolated));
    Gamut gamut = epilogue.connect(majority);
    // Each client obtains its ID, and all replicas start.
    requireApplied(
        pinned.table(CAUSES).put(Key.of("first"), VALUE, WriteOptions.DEFAULT.quorum(3)));
    transact(gamut, gamut.session(), "first");

    var network = epilogue.process.machine().world().network();
    NetworkPartition cut =
        network.partition(
            List.of(epilogue.machine(isolated)), majority.stream().map(epilogue::machine).toList());
    Session author = pinned.session();
    requireApplied(author.table(CAUSES).put(CAUSE, VALUE, WriteOptions.DEFAULT.quorum(1)));
    Session session = gamut.session(author.token());
    for (long link = epilogue.random.between(1, 3); link > 0; link--) {
      session = transact(gamut, session, "" + link);
    }
    Invariant.check(!missesCause(session), "a causal read sees the past of a transaction");
    network.mend(cut);
    Invariant.check(
        session.table(CAUSES).get(CAUSE, CAUSAL).isPresent(),
        "a causal read sees the past of a transaction after a network partition");
  }

  /// Writes to both partitions, and returns a new session that has observed one of the writes.
  private Session transact(Gamut gamut, Session writer, String suffix) {
    List<Key> keys = new ArrayList<>(List.of(Key.of("a" + suffix)));
    keys.add(epilogue.random.below(2), Key.of("b" + suffix));
    List<Session> sessions = new ArrayList<>(List.of(writer));
    sessions.add(epilogue.random.below(2), epilogue.random.chance(0.5) ? writer : gamut.session());
    gamut.transaction(
        transaction -> {
          for (int i = 0; i < keys.size(); i++) {
            transaction.in(sessions.get(i).table(EFFECTS)).put(keys.get(i), VALUE);
          }
        });
    for (int i = 0; i < keys.size(); i++) {
      Table table = sessions.get(i).table(EFFECTS);
      Invariant.check(
          table.get(keys.get(i), ReadOptions.DEFAULT.at(Level.session())).isPresent(),
          "a session sees its transaction");
    }
    Session reader = gamut.session();
    Invariant.check(
        reader.table(EFFECTS).get(keys.get(sessions.lastIndexOf(writer)), LINEARIZABLE).isPresent(),
        "a read sees a preceding transaction");
    return gamut.session(reader.token());
  }

  private static boolean missesCause(Session session) {
    try {
      return !session.table(CAUSES).get(CAUSE, CAUSAL.within(Duration.ofSeconds(2))).isPresent();
    } catch (GamutException.UnavailableException _) {
      return false;
    }
  }

  private void create(String name, Map<String, String> options) {
    Result result = commands.run(new Request.Command(name, Request.Verb.CREATE, options));
    Invariant.check(result.isOk(), "cannot create table %s: %s", name, result);
  }

  private static void requireApplied(WriteResult result) {
    Invariant.check(
        result instanceof WriteResult.Applied,
        "a write that reaches its quorum succeeds: %s",
        result);
  }
}
