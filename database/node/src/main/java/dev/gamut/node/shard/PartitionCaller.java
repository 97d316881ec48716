package dev.gamut.node.shard;

import dev.gamut.base.Buggify.RarePath;
import dev.gamut.base.Bytes;
import dev.gamut.base.Defect;
import dev.gamut.base.PartitionId;
import dev.gamut.base.Release;
import dev.gamut.model.Catalog;
import dev.gamut.model.Level;
import dev.gamut.model.NameGeneration;
import dev.gamut.model.OperationId;
import dev.gamut.model.PartitionDescriptor;
import dev.gamut.model.Priority;
import dev.gamut.model.Receipt;
import dev.gamut.model.Table;
import dev.gamut.model.TableIdentity;
import dev.gamut.model.internal.TableState;
import dev.gamut.node.request.WriteRequestValidator;
import dev.gamut.node.statemachine.RequestFingerprints;
import dev.gamut.node.strategy.replica.CrossPartitionSender;
import dev.gamut.node.strategy.replica.InternalCall;
import dev.gamut.wire.ClientApi;
import dev.gamut.wire.Envelope;
import dev.gamut.wire.Operation;
import dev.gamut.wire.Request;
import dev.gamut.wire.RequestIntent;
import dev.gamut.wire.RequestShape;
import dev.gamut.wire.Result;
import dev.gamut.wire.TableUse;
import dev.gamut.wire.TransactionRequest;
import dev.gamut.wire.TransactionRequest.Step;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Sends the transaction requests of a replica to the leaders of other partitions. It goes through
/// the first loop, which owns the catalog and forwards requests.
final class PartitionCaller implements CrossPartitionSender {
  private static final RarePath PARTITION_UNKNOWN = new RarePath("shard.partition-unknown");

  private final NodeContext node;
  private final Shard shard;

  PartitionCaller(NodeContext node, Shard shard) {
    this.node = node;
    this.shard = shard;
  }

  @Override
  public void send(
      PartitionId partition,
      OperationId operation,
      TransactionRequest request,
      long timeoutNanos,
      Consumer<Result> done) {
    route(
        partition,
        operation,
        new Operation.OfTransaction(request),
        timeoutNanos,
        (result, _) -> done.accept(result));
  }

  @Override
  public void get(
      PartitionId partition,
      Bytes encodedKey,
      long timeoutNanos,
      BiConsumer<Result, @Nullable Receipt> done) {
    route(partition, OperationId.NONE, new Operation.Get(encodedKey), timeoutNanos, done);
  }

  private void route(
      PartitionId partition,
      OperationId id,
      Operation operation,
      long timeoutNanos,
      BiConsumer<Result, @Nullable Receipt> done) {
    long deadline = shard.monotonicNanos() + timeoutNanos;
    BiConsumer<Result, @Nullable Receipt> answer =
        (result, receipt) -> shard.run(() -> done.accept(result, receipt));
    Shard first = node.shards().first();
    first.run(
        () -> {
          Catalog catalog = node.catalog().get();
          PartitionDescriptor to = node.catalog().partition(partition);
          if (to == null || PARTITION_UNKNOWN.isTaken()) {
            boolean wasDropped = to == null && partition.value() < catalog.counters().partition();
            answer.accept(
                wasDropped
                    ? DROPPED
                    : Result.Refused.forNow(
                        Result.Reason.RECOVERING, partition + " is not known to this node yet"),
                null);
            return;
          }
          // Unlike the steps of a commit, a get must have the generation of its table.
          long epoch =
              operation instanceof Operation.Get
                  ? NameGeneration.currentEpoch(catalog, to)
                  : to.epoch();
          Envelope envelope =
              Envelope.own(Priority.CONTROL, timeoutNanos, partition, epoch, id, true);
          first.route(
              new InternalCall(
                  new Request(
                      operation.changes() ? envelope : linearizable(envelope, operation),
                      operation),
                  deadline,
                  answer));
        });
  }

  /// Returns the envelope of a linearizable read that is not recorded as an application's use of
  /// the table.
  private static Envelope linearizable(Envelope own, Operation read) {
    RequestShape shape = RequestShape.of(read, Level.linearizable(), 0);
    TableUse use = new TableUse(ClientApi.NODE, Release.CURRENT, RequestIntent.INTERNAL, shape);
    return new Envelope(
        0,
        "",
        own.priority(),
        own.remainingNanos(),
        own.operation(),
        use.code(),
        Level.linearizable(),
        Bytes.EMPTY,
        own.partition(),
        own.epoch(),
        false,
        0,
        own.attempts(),
        own.passOn());
  }

  @Override
  public void locate(TransactionRequest.Submitted transaction, Consumer<Located> done) {
    node.shards()
        .first()
        .run(
            () -> {
              Located located =
                  locate(transaction.steps(), transaction instanceof TransactionRequest.Batch);
              shard.run(() -> done.accept(located));
            });
  }

  private Located locate(List<Step> steps, boolean isBatch) {
    SortedMap<PartitionId, List<Step>> parts = new TreeMap<>();
    List<Step> translated = new ArrayList<>();
    Set<TableIdentity> identities = new LinkedHashSet<>();
    boolean isMigrated = false;
    boolean isOutdated = false;
    Set<PartitionId> inCutover = new TreeSet<>();
    for (Step step : steps) {
      Table table = node.catalog().table(step.table());
      Result.Refused fault = fault(step, table, isBatch);
      if (fault != null || table == null) {
        return new Located(new TreeMap<>(), List.of(), Set.of(), false, fault);
      }
      if (step.range() == null) {
        parts
            .computeIfAbsent(table.locate(step.encodedKey()).id(), _ -> new ArrayList<>())
            .add(step);
      }
      TableIdentity identity = TableIdentity.of(table);
      identities.add(identity);
      translated.add(step.translate(table.spec().partitionBy(), identity));
      isMigrated |= TableIdentity.recorded(table.spec()) != null;
      TableState state = TableState.of(table);
      isOutdated |= state.isReplaced();
      if (state.isCuttingOver()) {
        inCutover.add(table.locate(step.encodedKey()).id());
      }
    }
    return isMigrated && !Defect.FINGERPRINT_BY_TABLE_ID.isPlanted()
        ? new Located(
            parts,
            RequestFingerprints.ofTransaction(translated, identities),
            inCutover,
            isOutdated,
            null)
        : new Located(parts, List.of(), inCutover, isOutdated, null);
  }

  private static Result.@Nullable Refused fault(Step step, @Nullable Table table, boolean isBatch) {
    if (table == null || !table.isCut()) {
      return Result.Refused.forNow(
          Result.Reason.NOT_FOUND, "a table in the transaction is not known to this node");
    }
    return isBatch
        ? WriteRequestValidator.checkBatchStep(step, table.spec())
        : WriteRequestValidator.checkStep(step, table.spec());
  }
}
