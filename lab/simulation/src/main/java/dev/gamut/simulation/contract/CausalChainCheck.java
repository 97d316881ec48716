package dev.gamut.simulation.contract;

import dev.gamut.base.Invariant;
import dev.gamut.client.Gamut;
import dev.gamut.client.GamutException;
import dev.gamut.client.ReadOptions;
import dev.gamut.client.Session;
import dev.gamut.client.Table;
import dev.gamut.client.WriteOptions;
import dev.gamut.client.WriteResult;
import dev.gamut.contract.driver.ContractResult;
import dev.gamut.contract.driver.Request;
import dev.gamut.model.Key;
import dev.gamut.model.Level;
import dev.gamut.model.Value;
import dev.gamut.simulation.world.NetworkPartition;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.IntStream;

/// Checks causality across tables (guarantee 9). A session writes to an isolated leaderless
/// replica, and a chain of writes and transactions depends on that write. A `causal` read after any
/// link must see the write or fail, and must see it after the network partition. The reads of other
/// sessions must not wait for it.
record CausalChainCheck(PostRunScenarios epilogue, JavaCommands commands) {
  private static final String CAUSES = "causes";
  private static final String EFFECTS = "effects";
  private static final String RELAYS = "relays";
  private static final long SECOND = 1_000_000_000L;
  private static final Key UNRELATED = Key.of("unrelated");
  private static final Key CAUSE = Key.of("cause");
  private static final Value VALUE = Value.document("{}");
  private static final ReadOptions LINEARIZABLE = ReadOptions.DEFAULT.at(Level.linearizable());
  private static final ReadOptions CAUSAL = ReadOptions.DEFAULT.at(Level.causal());

  void run() {
    List<String> majority = new ArrayList<>(epilogue.nodes);
    create(CAUSES, Map.of("strategy", "leaderless", "replicas", "3", "partitions", "1"));
    create(RELAYS, Map.of("strategy", "leaderless", "replicas", "3", "partitions", "1"));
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
    Session session = runChain(pinned.session(), gamut, majority);
    network.mend(cut);
    Invariant.check(
        session.table(CAUSES).get(CAUSE, CAUSAL).isPresent(),
        "a causal read sees the past of a write after a network partition");
  }

  /// Returns the session at the end of the chain.
  private Session runChain(Session author, Gamut gamut, List<String> majority) {
    List<Gamut> clients =
        List.of(
            gamut,
            epilogue.connect(List.of(majority.getFirst())),
            epilogue.connect(List.of(majority.getLast())));
    Session session = author;
    long links = epilogue.random.between(3, 7);
    for (long link = 1; link <= links; link++) {
      if (link == 1 || epilogue.random.chance(0.25)) {
        requireApplied(author.table(CAUSES).put(CAUSE, VALUE, WriteOptions.DEFAULT.quorum(1)));
        session = author;
      }
      Session writer = pick(clients).session(session.token());
      if (link == links) {
        checkUnrelated(writer, gamut.session());
        boolean crashes = epilogue.random.chance(0.6);
        session = relay(writer, gamut.session(), "last", crashes ? majority : List.of());
      } else if (epilogue.random.chance(0.4)) {
        session = transact(gamut, gamut.session(session.token()), "" + link);
      } else {
        session = relay(writer, pick(clients).session(), "link" + link, List.of());
      }
      Invariant.check(
          !missesCause(gamut.session(session.token())), "a causal read sees the past of a write");
    }
    return session;
  }

  /// Writes some keys, and returns `reader` once it has observed one of them. Returns `writer` if
  /// the outcome of a write is unknown.
  ///
  /// @param crashed the nodes that lose power before the read
  private Session relay(Session writer, Session reader, String prefix, List<String> crashed) {
    String name = pick(List.of(EFFECTS, RELAYS));
    WriteOptions options = pick(List.of(WriteOptions.DEFAULT, WriteOptions.ifAbsent()));
    List<Key> keys =
        IntStream.range(0, pick(List.of(1, 1, 5))).mapToObj(i -> Key.of(prefix + i)).toList();
    for (Key key : keys) {
      WriteResult result = writer.table(name).put(key, VALUE, options);
      if (result instanceof WriteResult.Unknown) {
        return writer;
      }
      requireApplied(result);
    }
    if (epilogue.random.chance(0.3)) {
      SimulatedTarget.sleep(epilogue.process, 2 * SECOND);
    }
    crashed.forEach(node -> epilogue.machine(node).crash());
    crashed.forEach(node -> epilogue.machine(node).restart());
    Invariant.check(observes(reader.table(name), pick(keys)), "a read sees a preceding write");
    return reader;
  }

  private boolean observes(Table table, Key key) {
    if (table.name().equals(RELAYS)) {
      return table.get(key, CAUSAL).isPresent();
    }
    return switch (epilogue.random.below(3)) {
      case 0 -> table.get(key, LINEARIZABLE).isPresent();
      case 1 -> table.scan().with(LINEARIZABLE).stream().anyMatch(row -> row.key().equals(key));
      default -> table.put(key, VALUE, WriteOptions.ifAbsent()) instanceof WriteResult.Rejected;
    };
  }

  /// Checks that a reader inherits nothing from other keys, or from a rejected write of its own
  /// key.
  private void checkUnrelated(Session writer, Session reader) {
    String name = pick(List.of(EFFECTS, RELAYS));
    Invariant.check(
        !(writer.table(name).put(UNRELATED, VALUE, WriteOptions.ifPresent())
                instanceof WriteResult.Applied)
            && !reader.table(name).get(UNRELATED, CAUSAL).isPresent()
            && !reader.table(CAUSES).get(CAUSE, CAUSAL).isPresent(),
        "a session sees neither a rejected write nor an isolated one");
  }

  private <T> T pick(List<T> all) {
    return all.get(epilogue.random.below(all.size()));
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
    ContractResult result = commands.run(new Request.Command(name, Request.Verb.CREATE, options));
    Invariant.check(result.isOk(), "cannot create table %s: %s", name, result);
  }

  private static void requireApplied(WriteResult result) {
    Invariant.check(
        result instanceof WriteResult.Applied,
        "a write that reaches its quorum succeeds: %s",
        result);
  }
}
