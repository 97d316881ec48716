package dev.gamut.commands.bench;

import dev.gamut.client.Documents;
import dev.gamut.client.Gamut;
import dev.gamut.client.KeyRange;
import dev.gamut.client.TransactionTable;
import dev.gamut.model.Filter;
import dev.gamut.model.Key;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Bookings in a Gamut table that has an index on `guest` and `slot`.
record GamutBookings(Gamut gamut, Documents<Booking> bookings) implements BookingStore {
  static final String INDEX = "by-guest";

  private static final Filter PENDING = Filter.eq("confirmed", false);

  @Override
  public void transact(Body body) {
    boolean _ =
        gamut.inTransaction(
            Duration.ofMinutes(1),
            tx -> {
              try {
                body.run(new GamutAttempt(tx.in(bookings)));
                return true;
              } catch (RuntimeException e) {
                throw e;
              } catch (Exception e) {
                throw new IllegalStateException(e);
              }
            });
  }

  /// Returns a sort key that orders days as numbers.
  private static String day(int day) {
    return Integer.toString(100 + day);
  }

  private record GamutAttempt(TransactionTable<Booking> table) implements Attempt {
    @Override
    public List<Booking> read(Selection selection) {
      if (selection.isByGuest()) {
        var query = table.query(INDEX).equalTo(selection.owner());
        query = selection.isPendingOnly() ? query.where(PENDING) : query;
        query = selection.isDescending() ? query.descending() : query;
        return query.limit(selection.limit()).stream().toList();
      }
      var scan =
          table.scan(
              KeyRange.within(Integer.toString(selection.owner()))
                  .sortFrom(day(selection.from()))
                  .sortTo(day(selection.to())));
      scan = selection.isPendingOnly() ? scan.where(PENDING) : scan;
      scan = selection.isDescending() ? scan.descending() : scan;
      return scan.limit(selection.limit()).stream().toList();
    }

    @Override
    public void write(int room, int day, @Nullable Booking booking) {
      Key key = Key.of(Integer.toString(room), day(day));
      if (booking == null) {
        table.delete(key);
      } else {
        table.put(key, booking);
      }
    }
  }
}
