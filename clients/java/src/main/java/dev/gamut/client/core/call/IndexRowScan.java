package dev.gamut.client.core.call;

import static java.util.Objects.requireNonNull;

import dev.gamut.client.core.Call;
import dev.gamut.client.core.CausalPastCarrier;
import dev.gamut.client.core.PageRequest;
import dev.gamut.client.core.ReadTerms;
import dev.gamut.client.core.Reply;
import dev.gamut.client.core.ScanRange;
import dev.gamut.client.core.SelectiveRead;
import dev.gamut.client.core.SessionView;
import dev.gamut.client.core.index.IndexRows;
import dev.gamut.model.Item;
import dev.gamut.model.Key;
import dev.gamut.model.Level;
import dev.gamut.model.Table;
import dev.gamut.model.internal.CausalPast;
import dev.gamut.wire.Selection;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Reads a page of a global index's rows.
///
/// The index's header rows show that the leaders have all rows of a build, but a follower may still
/// lack some, or have deleted them for the next build. An `eventual` page therefore counts only if
/// its partition had a [seal][IndexRows#seals] at the time: a row that exists only while the
/// partition has all rows of a build.
///
/// @param client submits calls to the table `rows`
/// @param terms returns the terms of the next request
/// @param session inherits the causal past of the deleted rows; null for none
record IndexRowScan(
    BiConsumer<Call.OfTable, Consumer<Reply>> client,
    Table rows,
    Supplier<ReadTerms> terms,
    @Nullable SessionView session,
    Consumer<Reply> failed) {

  /// @param hasSeals false for a build of release 0.5.0 or earlier
  /// @param incomplete runs instead of `done` if the page may lack rows
  void read(
      ScanRange range,
      PageRequest request,
      Selection direction,
      boolean hasSeals,
      Consumer<Reply.Page> done,
      Runnable incomplete) {
    CausalPastCarrier relay = new CausalPastCarrier(CausalPast.EMPTY);
    ReadTerms how = terms.get();
    client.accept(
        SelectiveRead.of(
            new Call.Scan(
                rows.name(),
                range,
                request,
                new ReadTerms(how.level(), false, 0, how.timeoutNanos(), relay)),
            direction),
        scanned -> {
          if (!(scanned instanceof Reply.Page page)) {
            failed.accept(scanned);
            return;
          }
          if (session != null) {
            session.updateCausalPast(CausalPast.EMPTY, relay.causalPast());
          }
          if (!hasSeals || !how.level().equals(Level.eventual()) || relay.position() < 0) {
            done.accept(page);
            return;
          }
          readSeal(
              (ScanRange.Sorted) range,
              reply -> {
                if (!(reply instanceof Reply.Read seal)) {
                  failed.accept(reply);
                } else if (existedAt(seal, relay.position())) {
                  done.accept(page);
                } else {
                  incomplete.run();
                }
              });
        });
  }

  private void readSeal(ScanRange.Sorted range, Consumer<Reply> done) {
    Key seal = IndexRows.sealOf(rows, Key.of(range.partitionKey()));
    ReadTerms how = new ReadTerms(Level.eventual(), true, terms.get().timeoutNanos());
    client.accept(new Call.Get(rows.name(), seal, how), done);
  }

  private static boolean existedAt(Reply.Read seal, long position) {
    Item item = seal.item();
    return item != null
        && item.single().version().dot().sequence() <= position
        && position <= requireNonNull(seal.receipt()).position();
  }
}
