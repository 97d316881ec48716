package dev.gamut.commands.bench;

import java.util.List;
import org.jspecify.annotations.Nullable;

/// One client's connection to a table of bookings, for a [BookingRecorder].
interface BookingStore {
  /// A booking, whose key is its room and day.
  ///
  /// @param id differs between all writes, including those that are rolled back
  /// @param slot orders bookings by day and room
  record Booking(int room, int day, int guest, boolean confirmed, long id, int slot) {
    static Booking of(int room, int day, int guest, boolean confirmed, long id) {
      return new Booking(room, day, guest, confirmed, id, day * 1000 + room);
    }
  }

  /// A read of a range of one room's days, or of one guest's bookings by day.
  ///
  /// @param isByGuest whether `owner` is a guest, and the read uses an index, or a room
  /// @param to exclusive
  /// @param isPendingOnly whether to filter out confirmed bookings
  record Selection(
      boolean isByGuest,
      int owner,
      int from,
      int to,
      boolean isPendingOnly,
      boolean isDescending,
      int limit) {}

  /// One attempt of a transaction.
  interface Attempt {
    List<Booking> read(Selection selection) throws Exception;

    /// Stores a booking, or deletes the key if `booking` is null.
    void write(int room, int day, @Nullable Booking booking) throws Exception;
  }

  @FunctionalInterface
  interface Body {
    void run(Attempt attempt) throws Exception;
  }

  /// Runs a transaction, and repeats it after conflicts until it commits.
  void transact(Body body) throws Exception;
}
