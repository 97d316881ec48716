package dev.gamut.node.strategy.replica;

import static java.util.Objects.requireNonNull;

import dev.gamut.base.Defect;
import dev.gamut.base.Frontier;
import dev.gamut.base.PartitionId;
import dev.gamut.model.PartitionDescriptor;
import dev.gamut.model.PartitionPosition;
import dev.gamut.node.statemachine.ChangeFeed;
import dev.gamut.node.statemachine.Fences;
import dev.gamut.node.statemachine.StoreKeys;
import dev.gamut.node.strategy.replica.OpenViews.OpenView;
import dev.gamut.storage.Store;
import dev.gamut.wire.CutStep;
import dev.gamut.wire.Operation;
import dev.gamut.wire.Result;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/// Opens views of one replica's items, and passes them to the [OpenViews] of its event loop.
public final class ViewOpener {
  private final ReplicaHost host;
  private final Expiry expiry;
  private final LongSupplier position;
  private final @Nullable ChangeFeed feed;

  /// Random. Another replica, or this one after a restore of its disk, may have other items at the
  /// same log position, so states are comparable only within one incarnation.
  private final long incarnation;

  private long lastId;
  private Cuts cuts =
      (call, of, view) -> {
        if (of.step().opensView()) {
          view.accept(List.of());
        } else {
          call.answer(new Result.Missing(), null);
        }
      };

  /// Holds transactions back while views of several partitions are opened.
  public interface Cuts {
    /// Takes a step once the replica has applied all that was acknowledged.
    ///
    /// @param view opens a view and responds, given [Result.ViewDetails#homes]
    void serve(NodeCall call, Operation.OfCut of, Consumer<List<PartitionId>> view);
  }

  /// @param position returns the last log entry that is in the store
  ViewOpener(ReplicaHost host, Expiry expiry, LongSupplier position, @Nullable ChangeFeed feed) {
    this.feed = feed;
    this.position = position;
    this.host = host;
    this.expiry = expiry;
    this.incarnation = host.seed();
    this.lastId = incarnation;
  }

  /// The partition has transactions, which such views must not cut apart.
  public void heldBy(Cuts newCuts) {
    cuts = newCuts;
  }

  void serve(NodeCall call, Operation.OfCut of, PartitionDescriptor partition) {
    cuts.serve(call, of, homes -> open(call, of, partition, homes));
  }

  private void open(
      NodeCall call, Operation.OfCut of, PartitionDescriptor partition, List<PartitionId> homes) {
    String backupUser =
        of.step() == CutStep.OPEN_FOR_BACKUP ? call.request().envelope().principal() : null;
    if (!host.views().hasRoomFor(partition.id(), backupUser)) {
      call.answer(OpenViews.TOO_MANY, null);
      return;
    }
    OpenView view =
        new OpenView(
            partition,
            host.store()
                .view(
                    StoreKeys.item(partition.table(), partition.from()),
                    StoreKeys.itemsTo(partition)),
            expiry.now());
    view.backupUser = backupUser;
    if (feed != null && feed.isTracked()) {
      Store.Range all = ChangeFeed.all(partition);
      Store.View records = host.store().view(all.from(), requireNonNull(all.to()));
      view.records = records;
      view.changes =
          new ChangedKeys(
              feed,
              new PartitionPosition(position.getAsLong(), 0, 0, Frontier.EMPTY),
              records::scan);
    }
    long id = ++lastId;
    host.views().add(id, view);
    if (!of.isScoped()) {
      // A client of release 0.4.0 does not expect details.
      call.answer(new Result.ViewResult(host.self(), id, view.millis, null), null);
      return;
    }
    long base = Defect.VIEW_STATE_WITHOUT_INCARNATION.isPlanted() ? 0 : incarnation;
    long state = (base + position.getAsLong()) & Long.MAX_VALUE;
    view.reading.add(call);
    // The tokens may be newer than the view. They only rise, so they still fence all its writes.
    Fences.read(
        host.store(),
        partition,
        fences -> {
          if (view.reading.remove(call)) {
            Result.ViewDetails details = new Result.ViewDetails(state, homes, fences);
            call.answer(new Result.ViewResult(host.self(), id, view.millis, details), null);
          }
        });
  }
}
