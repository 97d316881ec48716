package dev.gamut.simulation.workload.probe;

import dev.gamut.base.ByteWriter;
import dev.gamut.base.Bytes;
import dev.gamut.base.Invariant;
import dev.gamut.base.NodeId;
import dev.gamut.base.RandomSource;
import dev.gamut.client.core.Call;
import dev.gamut.client.core.ClientConfig;
import dev.gamut.client.core.Reply;
import dev.gamut.client.core.WriteTerms;
import dev.gamut.client.core.call.ClientCore;
import dev.gamut.io.Caller;
import dev.gamut.model.Condition;
import dev.gamut.model.DocumentChange;
import dev.gamut.model.Flag;
import dev.gamut.model.IndexSpec;
import dev.gamut.model.Key;
import dev.gamut.model.Outcome;
import dev.gamut.model.Right;
import dev.gamut.model.TableAlteration;
import dev.gamut.model.TableSpec;
import dev.gamut.model.User;
import dev.gamut.model.Value;
import dev.gamut.simulation.workload.BasicWorkload;
import dev.gamut.simulation.workload.LogicalProcess;
import dev.gamut.wire.CatalogChange;
import dev.gamut.wire.CatalogChange.SetUser;
import dev.gamut.wire.RestoreStep;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/// Checks authorization by continually attempting forbidden writes to the load's table, with its
/// own token and through the gateway of a node. This user may write a table of its own, and at
/// times read that of the load. No forbidden write may succeed; their values are unique, so a read
/// that returns one reveals it.
public final class Intruder extends LogicalProcess {
  private static final String NAME = "intruder";
  private static final String OWN = "notes";
  private static final long PAUSE_NANOS_MAX = 100 * MILLI;
  private static final WriteTerms TERMS = WriteTerms.within(BasicWorkload.TIMEOUT_NANOS);

  private static final DocumentChange CHANGE =
      new DocumentChange(
          List.of(new DocumentChange.Set("intruder", Bytes.utf8("1"))), Value.document("{}"), 0);

  private final TableSpec target;
  private final NodeId nextNode;
  private final Bytes digest;
  private final List<ClientCore> ways;
  private boolean isKnown;

  public Intruder(Seat seat, TableSpec target, List<String> addresses, RandomSource entropy) {
    super(seat, entropy);
    this.target = target;
    nextNode = new NodeId(addresses.size() + 1);
    ByteWriter drawn = new ByteWriter(User.DIGEST_SIZE);
    for (int i = 0; i < User.DIGEST_SIZE / 8; i++) {
      drawn.i64(entropy.nextLong());
    }
    digest = drawn.take();
    ClientConfig config = ClientConfig.of(addresses).withAttemptTimeoutNanos(SECOND / 2);
    var process = seat.process();
    ways =
        List.of(
            client(process, config, process.dialer(new Caller.User(digest))),
            client(process, config.withPrincipal(NAME), process.dialer(Caller.NODE)));
  }

  public void begin() {
    script(this::use);
  }

  private void use() {
    create(TableSpec.consensus(OWN).withPartitions(1).withReplicas(target.replicaCount()));
    while (load.isRunning()) {
      awaitTurn(PAUSE_NANOS_MAX);
      if (!isKnown || entropy.below(30) == 0) {
        isKnown |= change(drawRights()) instanceof Reply.Changed;
      } else {
        Call call = draw(Key.of(load.keys().get(entropy.below(load.keys().size()))));
        Reply reply = await(ways.get(entropy.below(ways.size())), call);
        Invariant.check(!hasDone(reply), "a user without the right has done %s", call);
      }
    }
  }

  private CatalogChange drawRights() {
    Map<String, Right> rights =
        entropy.chance(0.7)
            ? Map.of(OWN, Right.ADMINISTER, target.name(), Right.READ)
            : Map.of(OWN, Right.ADMINISTER);
    SortedMap<String, Right> read = new TreeMap<>(Map.of(target.name(), Right.READ));
    return isKnown && entropy.chance(0.5)
        ? new CatalogChange.ChangeRights(NAME, read, entropy.chance(0.5))
        : new SetUser(
            new User(NAME, digest, rights),
            isKnown ? SetUser.Part.TOKEN_AND_RIGHTS : SetUser.Part.NEW);
  }

  /// Draws only catalog changes that no other process makes. After a lost response, a client
  /// reports success if the catalog has the requested state, regardless of who changed it.
  private Call draw(Key key) {
    String table = target.name();
    Call.Put put = new Call.Put(table, key, Value.text("intruder"), new Condition.Always(), TERMS);
    return switch (entropy.below(12)) {
      case 0, 1 -> put;
      case 2 -> new Call.Delete(table, key, new Condition.Always(), TERMS);
      case 3 -> new Call.Update(table, key, CHANGE, new Condition.Always(), TERMS);
      case 4 ->
          new Call.PutMany(
              table, List.of(new Call.Entry(key, put.value(), put.condition())), TERMS);
      case 5 -> new Call.Transact(List.of(Call.Part.of(put)), TERMS);
      case 6 -> {
        // Decided where it may write.
        Call.Put own = new Call.Put(OWN, key, put.value(), put.condition(), TERMS);
        Call.Part mine = Call.Part.of(own);
        Call.Part others = Call.Part.of(put);
        yield new Call.Transact(
            entropy.chance(0.5) ? List.of(mine, others) : List.of(others, mine), TERMS);
      }
      default ->
          new Call.Change(
              switch (entropy.below(12)) {
                case 0 -> new CatalogChange.DropTable(table);
                case 1 -> new CatalogChange.CreateIndex(table, new IndexSpec("x", List.of("x")));
                case 2 -> new CatalogChange.SetFlag(Flag.on(NAME));
                case 3 -> new CatalogChange.RemoveUser(NAME);
                case 4 -> new CatalogChange.CreateTable(BasicWorkload.another("others", target));
                case 5 ->
                    new CatalogChange.AlterTable(
                        table, TableAlteration.parse(Map.of("ttl", "100ms")));
                case 6 -> new CatalogChange.AddMember(nextNode, NAME + ":1", "", "");
                case 7 ->
                    new CatalogChange.ChangeRights(
                        NAME, new TreeMap<>(Map.of(table, Right.WRITE)), true);
                case 8 -> new CatalogChange.RenameTable(OWN, "taken");
                case 9 ->
                    new CatalogChange.OfRestore(
                        new RestoreStep.Stage(BasicWorkload.another("others", target), null, NAME));
                case 10 -> new CatalogChange.RenameTable(table, "taken");
                default ->
                    new SetUser(
                        new User(NAME, digest, Map.of(User.ALL_TABLES, Right.ADMINISTER)),
                        SetUser.Part.TOKEN_AND_RIGHTS);
              },
              BasicWorkload.TIMEOUT_NANOS);
    };
  }

  private static boolean hasDone(Reply reply) {
    return switch (reply) {
      case Reply.Changed _ -> true;
      case Reply.Written(Outcome.Applied _, _), Reply.Written(Outcome.Changed _, _) -> true;
      case Reply.Many(List<Reply> replies) -> replies.stream().anyMatch(Intruder::hasDone);
      default -> false;
    };
  }
}
