package dev.gamut.wire;

import static dev.gamut.model.ModelSamples.bytes;
import static dev.gamut.model.ModelSamples.list;
import static dev.gamut.model.ModelSamples.natural;
import static dev.gamut.model.ModelSamples.node;
import static dev.gamut.model.ModelSamples.number;
import static dev.gamut.model.ModelSamples.text;
import static dev.gamut.model.ModelSamples.upTo;

import dev.gamut.base.Bytes;
import dev.gamut.base.ClusterVersion;
import dev.gamut.base.Frontier;
import dev.gamut.base.HybridTime;
import dev.gamut.base.NodeId;
import dev.gamut.base.PartitionId;
import dev.gamut.base.RandomSource;
import dev.gamut.model.Condition;
import dev.gamut.model.FencingTokens;
import dev.gamut.model.Filter;
import dev.gamut.model.IndexRange;
import dev.gamut.model.IndexSpec;
import dev.gamut.model.Member;
import dev.gamut.model.ModelSamples;
import dev.gamut.model.OperationId;
import dev.gamut.model.Outcome;
import dev.gamut.model.Priority;
import dev.gamut.model.Projection;
import dev.gamut.model.SynchronousIndex;
import dev.gamut.model.TableAlteration;
import dev.gamut.model.TableId;
import dev.gamut.model.User;
import dev.gamut.model.WriteName;
import dev.gamut.model.internal.SequenceWindow;
import dev.gamut.wire.CatalogChange.SetUser;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// Makes messages from a seed, every kind of them.
final class WireSamples {
  private WireSamples() {}

  static Envelope envelope(RandomSource entropy) {
    return new Envelope(
        number(entropy),
        text(entropy),
        Priority.values()[entropy.below(Priority.values().length)],
        natural(entropy),
        ModelSamples.operation(entropy),
        entropy.chance(0.5) ? 0 : number(entropy),
        ModelSamples.level(entropy),
        bytes(entropy, 4),
        ModelSamples.partition(entropy),
        number(entropy),
        entropy.chance(0.5),
        entropy.below(8),
        new WriteRetryHistory(
            entropy.chance(0.5) ? 0 : natural(entropy),
            entropy.chance(0.5) ? 0 : natural(entropy),
            entropy.chance(0.5)),
        entropy.chance(0.5));
  }

  static Operation operation(RandomSource entropy) {
    Bytes encodedKey = bytes(entropy, 10);
    return switch (entropy.below(28)) {
      case 16, 17, 18, 19 -> ofIndexesAndSettings(entropy);
      case 20 -> new Operation.OfLocks(LockSamples.request(entropy));
      case 21 ->
          new Operation.ChooseLeader(ModelSamples.partition(entropy), ModelSamples.node(entropy));
      case 0, 1, 2, 3, 22 -> ofItems(entropy, encodedKey);
      case 23, 24 -> new Operation.OfTransaction(transaction(entropy));
      case 4 -> new CatalogChange.CreateTable(ModelSamples.spec(entropy));
      case 5 -> new CatalogChange.DropTable(text(entropy));
      case 6 -> new CatalogChange.GrantClient(number(entropy));
      case 7 -> new Operation.GetCatalog(number(entropy));
      case 10 ->
          new Operation.GetConflicts(
              ModelSamples.partition(entropy),
              entropy.chance(0.5) ? null : encodedKey,
              positive(entropy),
              positive(entropy),
              positive(entropy));
      case 8 ->
          new CatalogChange.PreSplitTable(
              new TableId((int) (natural(entropy) & Integer.MAX_VALUE)), null);
      case 9 ->
          new CatalogChange.PreSplitTable(
              new TableId((int) (natural(entropy) & Integer.MAX_VALUE)),
              List.of(Bytes.utf8("c"), Bytes.utf8("k")));
      case 11 ->
          new CatalogChange.MoveReplica(
              ModelSamples.partition(entropy),
              ModelSamples.node(entropy),
              ModelSamples.node(entropy),
              entropy.chance(0.5));
      case 12 ->
          new CatalogChange.AdvanceMove(
              ModelSamples.partition(entropy), number(entropy), entropy.chance(0.5));
      case 13 ->
          new CatalogChange.RebuildReplica(
              ModelSamples.partition(entropy),
              ModelSamples.node(entropy),
              number(entropy),
              entropy.chance(0.5));
      case 14 ->
          new CatalogChange.Rebuilt(
              ModelSamples.partition(entropy), number(entropy), ModelSamples.node(entropy));
      case 25 ->
          new CatalogChange.AnnounceMember(ModelSamples.member(entropy).with(Member.State.ACTIVE));
      case 26 -> ofMembers(entropy);
      case 15 -> new Operation.NewestCatalog(number(entropy));
      default -> new Operation.GetStatus();
    };
  }

  private static CatalogChange ofMembers(RandomSource entropy) {
    return switch (entropy.below(6)) {
      case 0 ->
          new CatalogChange.AddMember(
              ModelSamples.node(entropy), text(entropy), text(entropy), text(entropy));
      case 1 ->
          new CatalogChange.SetMemberState(
              ModelSamples.node(entropy),
              Member.State.values()[entropy.below(Member.State.values().length)]);
      case 2 -> new CatalogChange.RemoveMember(ModelSamples.node(entropy));
      case 3 ->
          new CatalogChange.ResizePartition(
              ModelSamples.partition(entropy), ModelSamples.node(entropy));
      case 4 -> new CatalogChange.AcceptReplicas(ModelSamples.node(entropy), number(entropy));
      default ->
          switch (entropy.below(7)) {
            case 5 ->
                new CatalogChange.CreateSynchronousIndex("t", IndexSpec.global("i", "a"), true);
            case 6 -> new CatalogChange.SetIndexState(new TableId(3), SynchronousIndex.State.READY);
            case 0 -> new CatalogChange.RaiseClusterVersion(number(entropy), ClusterVersion.LATEST);
            case 1 -> new CatalogChange.Synchronized(new PartitionId(7), 2, number(entropy));
            case 2 -> new CatalogChange.ForceWriteQuorum("t", number(entropy));
            case 3 ->
                new CatalogChange.ReportSequences(
                    3,
                    new NodeId(2),
                    CatalogChange.ReportSequences.Page.LAST,
                    new TreeMap<>(Map.of(5L, SequenceWindow.of(9))));
            default -> new CatalogChange.MemberJoined(ModelSamples.node(entropy));
          };
    };
  }

  private static TransactionRequest transaction(RandomSource entropy) {
    List<TransactionRequest.Step> steps = list(entropy.below(4), () -> step(entropy));
    TransactionRequest.TransactionId id =
        new TransactionRequest.TransactionId(number(entropy), number(entropy), positive(entropy));
    List<Integer> fingerprints = list(entropy.below(3), () -> positive(entropy));
    return switch (entropy.below(14)) {
      case 13 -> new TransactionRequest.FinishAll(List.of(id, id));
      case 9 -> new TransactionRequest.Resolve(id);
      case 10 ->
          new TransactionRequest.Prepare(
              new PartitionId(positive(entropy)),
              positive(entropy),
              steps,
              List.of(),
              0,
              new TransactionRequest.Voting(List.of(rangeLock(entropy)), null, number(entropy)));
      case 11 ->
          new TransactionRequest.AwaitTurn(
              positive(entropy),
              List.of(
                  new TransactionRequest.KeyUse(
                      bytes(entropy, 10), true, true, ModelSamples.value(entropy), null),
                  TransactionRequest.KeyUse.of(rangeLock(entropy))),
              number(entropy),
              natural(entropy));
      case 12 -> new TransactionRequest.Commit(List.of(rangeStep(entropy)));
      case 0 -> new TransactionRequest.Commit(steps);
      case 6 -> new TransactionRequest.Close();
      case 5 -> TransactionRequest.AwaitTurn.of(positive(entropy), steps);
      case 1 ->
          new TransactionRequest.Prepare(
              new PartitionId(positive(entropy)),
              positive(entropy),
              steps,
              fingerprints,
              entropy.below(2));
      case 7 -> new TransactionRequest.Release(id, number(entropy));
      case 2 ->
          new TransactionRequest.Decide(
              steps, List.of(new PartitionId(positive(entropy))), positive(entropy), fingerprints);
      case 3 ->
          new TransactionRequest.Abort(
              positive(entropy),
              new Outcome.Aborted(positive(entropy) - 1, text(entropy)),
              fingerprints);
      case 4 -> new TransactionRequest.Finish(id, entropy.chance(0.5));
      default -> new TransactionRequest.Forget(List.of(id));
    };
  }

  private static RangeLock rangeLock(RandomSource entropy) {
    return RangeLock.of(bytes(entropy, 10), entropy.chance(0.5) ? null : bytes(entropy, 10));
  }

  private static TransactionRequest.Step rangeStep(RandomSource entropy) {
    RangeRead.Span span =
        switch (entropy.below(3)) {
          case 0 -> new RangeRead.Keys(bytes(entropy, 10), bytes(entropy, 10), null);
          case 1 -> new RangeRead.Entries(IndexRange.equalTo("i", List.of(natural(entropy))));
          default -> new RangeRead.Backfill(text(entropy));
        };
    Condition always = new Condition.Always();
    return new TransactionRequest.Step(
        positive(entropy),
        new TableId(positive(entropy)),
        Bytes.EMPTY,
        always,
        entropy.chance(0.5) ? null : new Operation.Delete(Bytes.EMPTY, always),
        new RangeRead(
            span, null, entropy.chance(0.5), positive(entropy), List.of(positive(entropy))));
  }

  private static TransactionRequest.Step step(RandomSource entropy) {
    Bytes encodedKey = bytes(entropy, 10);
    Operation.Write write =
        entropy.chance(0.5)
            ? null
            : new Operation.Put(
                encodedKey,
                ModelSamples.condition(entropy),
                ModelSamples.value(entropy),
                entropy.chance(0.5) ? 0 : positive(entropy));
    return new TransactionRequest.Step(
        positive(entropy),
        new TableId(positive(entropy)),
        encodedKey,
        ModelSamples.condition(entropy),
        write);
  }

  private static MigrationRequest copyRequest(RandomSource entropy) {
    MigrationRequest.Copier copier =
        new MigrationRequest.Copier(natural(entropy), natural(entropy), natural(entropy));
    return switch (entropy.below(15)) {
      case 14 ->
          new MigrationRequest.ReadFences(
              new FencePage.Position(natural(entropy), natural(entropy)),
              positive(entropy),
              bytes(entropy, 20));
      case 13 -> new MigrationRequest.Backfill(List.of(bytes(entropy, 20)), Frontier.EMPTY);
      case 12 -> new MigrationRequest.MergeFences(FencingTokens.NONE);
      case 11 ->
          new MigrationRequest.Announce(copier, list(entropy.below(3), () -> bytes(entropy, 20)));
      case 8 ->
          new MigrationRequest.MergeOutcomes(
              copier, list(entropy.below(3), () -> bytes(entropy, 20)));
      case 9 ->
          new MigrationRequest.ReadOutcomes(natural(entropy), positive(entropy), WriteName.NONE);
      case 10 -> new MigrationRequest.ReadLosses();
      case 0 ->
          new MigrationRequest.LockAll(
              natural(entropy),
              positive(entropy),
              new WriteName(positive(entropy), natural(entropy)));
      case 1 -> new MigrationRequest.UnlockAll(natural(entropy));
      case 2 -> new MigrationRequest.DropItems();
      case 3 -> new MigrationRequest.AdoptState(copier, entropy.chance(0.5), bytes(entropy, 20));
      case 4 ->
          new MigrationRequest.NoteProgress(
              copier,
              new MigrationRequest.Figures(
                  natural(entropy), positive(entropy), natural(entropy), natural(entropy)),
              bytes(entropy, 20));
      case 5 -> new MigrationRequest.Open(copier, natural(entropy));
      case 6 -> new MigrationRequest.Converge(natural(entropy));
      default ->
          new MigrationRequest.Adopt(
              copier,
              List.of(
                  new MigrationRequest.Adopted(bytes(entropy, 9), null),
                  new MigrationRequest.Adopted(bytes(entropy, 9), ModelSamples.item(entropy))));
    };
  }

  private static CatalogChange ofCopy(RandomSource entropy) {
    if (entropy.chance(0.6)) {
      return RestoreSamples.change(entropy);
    }
    CatalogChange.MigrationStep[] steps = CatalogChange.MigrationStep.values();
    return entropy.chance(0.5)
        ? new CatalogChange.MigrateTable(ModelSamples.spec(entropy))
        : new CatalogChange.AdvanceMigration(
            new TableId((int) upTo(entropy, 9_000)),
            steps[entropy.below(steps.length)],
            natural(entropy));
  }

  private static Result ofBackup(RandomSource entropy) {
    if (entropy.chance(0.3)) {
      return new Result.ReplicaPage(
          new Result.Page(List.of(), bytes(entropy, 4)),
          Frontier.ofRange(3, 1, positive(entropy)),
          entropy.chance(0.5));
    }
    Result.ViewDetails details =
        new Result.ViewDetails(
            natural(entropy),
            list(entropy.below(3), () -> new PartitionId(positive(entropy))),
            new FencingTokens(natural(entropy), new TreeMap<>(Map.of("job", natural(entropy)))));
    NodeId node = new NodeId(positive(entropy));
    return new Result.ViewResult(
        node, number(entropy), number(entropy), entropy.chance(0.5) ? details : null);
  }

  private static Operation ofItems(RandomSource entropy, Bytes encodedKey) {
    return switch (entropy.below(19)) {
      case 18 ->
          new ExtendedWrite(
              new Operation.Delete(encodedKey, ModelSamples.condition(entropy)),
              entropy.chance(0.5) ? null : Filter.gt("a.b", natural(entropy)),
              Returning.values()[entropy.below(Returning.values().length)]);
      case 17 -> new FindLatestWrite(new PartitionId(1), encodedKey);
      case 16 ->
          new FindFormerWrite("t", new TableId(1), OperationId.NONE, positive(entropy), true);
      case 15 ->
          new ReadChangedKeys(
              bytes(entropy, 9), positive(entropy), positive(entropy), entropy.chance(0.5));
      case 14 ->
          new ReadViewChanges(
              new PartitionId(positive(entropy)),
              number(entropy),
              bytes(entropy, 9),
              encodedKey,
              positive(entropy),
              positive(entropy));
      case 13 ->
          new Operation.ScanReplica(encodedKey, 1, positive(entropy), false, List.of(encodedKey));
      case 12 ->
          new Operation.ScanReplica(
              encodedKey, positive(entropy), positive(entropy), entropy.chance(0.5));
      case 10 -> new Operation.MigrationOperation(copyRequest(entropy));
      case 11 -> new Operation.ScanStored(encodedKey, positive(entropy), positive(entropy));
      case 7 ->
          new Operation.SnapshotOperation(
              number(entropy),
              SnapshotStep.values()[entropy.below(SnapshotStep.values().length)],
              list(entropy.below(3), () -> new PartitionId(positive(entropy))));
      case 8 ->
          new Operation.ReadView(
              new PartitionId(positive(entropy)),
              number(entropy),
              bytes(entropy, 9),
              positive(entropy),
              positive(entropy));
      case 9 -> new Operation.CloseView(new PartitionId(positive(entropy)), number(entropy));
      case 5 ->
          new Operation.ReadChanges(
              bytes(entropy, 5), positive(entropy), positive(entropy), (int) upTo(entropy, 10_000));
      case 6 -> {
        long millis = natural(entropy);
        boolean isKeysOnly = entropy.chance(0.5);
        yield new Operation.KeepChanges(millis, isKeysOnly, !isKeysOnly && millis % 2 == 1);
      }
      case 0 -> new Operation.Get(encodedKey);
      case 1 ->
          new Operation.Put(
              encodedKey, ModelSamples.condition(entropy), ModelSamples.value(entropy));
      case 2 -> new Operation.Delete(encodedKey, ModelSamples.condition(entropy));
      case 3 ->
          new Operation.Update(
              encodedKey,
              ModelSamples.condition(entropy),
              ModelSamples.change(entropy),
              positive(entropy));
      default ->
          new Operation.Scan(
              encodedKey,
              entropy.chance(0.5) ? null : bytes(entropy, 10),
              bytes(entropy, 5),
              positive(entropy),
              positive(entropy),
              false,
              selection(entropy));
    };
  }

  private static Selection selection(RandomSource entropy) {
    Selection order = entropy.chance(0.5) ? Selection.ALL : Selection.ALL.descending();
    return switch (entropy.below(4)) {
      case 0 -> order.where(Filter.gt("a.b", natural(entropy))).counting();
      case 1 -> order.select(Projection.parse("[\"a\", [\"b\", 1]]"));
      default -> order;
    };
  }

  private static CatalogChange userChange(RandomSource entropy) {
    User user = ModelSamples.user(entropy);
    if (entropy.chance(0.3)) {
      return new CatalogChange.ChangeRights(user.name(), user.rights(), entropy.chance(0.5));
    }
    SetUser.Part changed = entropy.chance(0.5) ? SetUser.Part.TOKEN : SetUser.Part.TOKEN_AND_RIGHTS;
    return new SetUser(
        user,
        entropy.chance(0.5)
            ? SetUser.Part.NEW
            : user.digest().isEmpty() ? SetUser.Part.RIGHTS : changed);
  }

  private static Operation ofIndexesAndSettings(RandomSource entropy) {
    return switch (entropy.below(14)) {
      case 13 -> ofCopy(entropy);
      case 11 -> new Operation.NewestCatalog(natural(entropy), true);
      case 10 -> userChange(entropy);
      case 9 -> new CatalogChange.RemoveUser(text(entropy));
      case 8 -> new CatalogChange.AlterTable(text(entropy), ModelSamples.alteration(entropy));
      case 7 ->
          new CatalogChange.CreateTable(
              ModelSamples.spec(entropy).with(ModelSamples.degradation(entropy)));
      case 4 -> new CatalogChange.SetFlag(ModelSamples.flag(entropy));
      case 5 -> new CatalogChange.RemoveFlag(text(entropy));
      case 6 ->
          new CatalogChange.AlterTable(
              text(entropy),
              TableAlteration.parse(Map.of("whenOverloaded", ModelSamples.degradation(entropy))));
      case 0 ->
          new Operation.Query(
              natural(entropy),
              bytes(entropy, 10),
              entropy.chance(0.5) ? null : bytes(entropy, 10),
              bytes(entropy, 5),
              positive(entropy),
              positive(entropy),
              selection(entropy));
      case 1 -> new CatalogChange.CreateIndex(text(entropy), ModelSamples.index(entropy));
      case 2 -> new CatalogChange.DropIndex(text(entropy), text(entropy));
      case 12 ->
          new CatalogChange.CountFrom(positive(entropy), positive(entropy), positive(entropy));
      default ->
          new CatalogChange.CreateTable(
              ModelSamples.expiring(
                  ModelSamples.spec(entropy), Duration.ofMillis(ModelSamples.ttl(entropy))));
    };
  }

  private static int positive(RandomSource entropy) {
    return 1 + (int) (natural(entropy) % Integer.MAX_VALUE);
  }

  static Result result(RandomSource entropy) {
    return switch (entropy.below(14)) {
      case 12 ->
          entropy.chance(0.5)
              ? new Result.MigrationState(
                  bytes(entropy, 20),
                  new WriteName(positive(entropy), natural(entropy)),
                  ModelSamples.version(entropy))
              : ofBackup(entropy);
      case 11 ->
          new Result.ChangesResult(
              list(
                  entropy.below(4),
                  () -> new Result.EncodedChange(bytes(entropy, 4), bytes(entropy, 9))),
              bytes(entropy, 4),
              entropy.chance(0.5));
      case 10 -> LockSamples.result(entropy);
      case 0 -> new Result.Written(ModelSamples.outcome(entropy));
      case 1 -> new Result.Found(ModelSamples.item(entropy));
      case 2 -> new Result.Missing();
      case 3 ->
          new Result.Page(
              list(
                  entropy.below(4),
                  () -> new Result.EncodedItem(bytes(entropy, 9), ModelSamples.item(entropy))),
              entropy.chance(0.5) ? null : bytes(entropy, 9));
      case 4 -> new Result.CatalogResult(bytes(entropy, 20));
      case 5 -> new Result.Changed(number(entropy));
      case 6 -> new Result.ClientGranted(number(entropy), new HybridTime(number(entropy)));
      case 7 -> new Result.StatusResult(status(entropy));
      case 8 ->
          new Result.ConflictsResult(
              list(
                  entropy.below(4),
                  () -> new Result.ConflictEntry(number(entropy), ModelSamples.lost(entropy))),
              number(entropy),
              number(entropy),
              number(entropy));
      case 9 ->
          new Result.Matches(
              list(
                  entropy.below(4),
                  () ->
                      new Result.Match(
                          bytes(entropy, 9), bytes(entropy, 9), ModelSamples.item(entropy))),
              entropy.chance(0.5) ? null : bytes(entropy, 9),
              number(entropy));
      default -> refused(entropy);
    };
  }

  /// Only some refusals say more than why.
  private static Result.Refused refused(RandomSource entropy) {
    Result.Reason reason = Result.Reason.values()[entropy.below(Result.Reason.values().length)];
    return reason == Result.Reason.BAD_REQUEST || reason == Result.Reason.OPERATION_ID_REUSED
        ? Result.Refused.of(reason, text(entropy))
        : new Result.Refused(
            reason, text(entropy), number(entropy), entropy.chance(0.5) ? null : node(entropy));
  }

  static NodeStatus status(RandomSource entropy) {
    Map<String, Long> figures = new TreeMap<>();
    for (int i = 0; i < entropy.below(4); i++) {
      figures.put("figure" + i, number(entropy));
    }
    return new NodeStatus(
        node(entropy),
        text(entropy),
        number(entropy),
        number(entropy),
        list(entropy.below(4), () -> replica(entropy)),
        figures);
  }

  private static NodeStatus.ReplicaStatus replica(RandomSource entropy) {
    return new NodeStatus.ReplicaStatus(
        ModelSamples.partition(entropy),
        new TableId((int) (natural(entropy) & Integer.MAX_VALUE)),
        text(entropy),
        number(entropy),
        entropy.chance(0.5) ? null : node(entropy),
        number(entropy),
        number(entropy),
        number(entropy),
        number(entropy),
        list(entropy.below(4), () -> peer(entropy)),
        number(entropy),
        number(entropy));
  }

  private static NodeStatus.PeerStatus peer(RandomSource entropy) {
    return new NodeStatus.PeerStatus(
        node(entropy),
        number(entropy),
        number(entropy),
        number(entropy),
        number(entropy) - 1,
        new NodeStatus.Compared(
            number(entropy) - 1,
            number(entropy),
            number(entropy),
            number(entropy),
            number(entropy)));
  }
}
