package dev.gamut.commands.bench;

import dev.gamut.bench.loadtool.PostgresSystem;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Bookings in PostgreSQL, at the isolation level of the connection.
record PostgresBookings(Connection connection) implements BookingStore, BookingStore.Attempt {
  /// Replaces the table with an empty one.
  void reset() throws Exception {
    transact(
        _ -> {
          update("DROP TABLE IF EXISTS bookings");
          update(
              "CREATE TABLE bookings (room int, day int, guest int, confirmed boolean, id bigint,"
                  + " PRIMARY KEY (room, day))");
          update("CREATE INDEX ON bookings (guest, day, room)");
        });
  }

  @Override
  public void transact(Body body) throws Exception {
    while (true) {
      try {
        body.run(this);
        connection.commit();
        return;
      } catch (SQLException e) {
        connection.rollback();
        if (!PostgresSystem.isRetryable(e)) {
          throw e;
        }
      }
    }
  }

  @Override
  public List<Booking> read(Selection selection) throws SQLException {
    String sql =
        "SELECT * FROM bookings WHERE "
            + (selection.isByGuest() ? "guest" : "room")
            + " = ? AND day >= ? AND day < ?"
            + (selection.isPendingOnly() ? " AND NOT confirmed" : "")
            + (selection.isDescending() ? " ORDER BY day DESC, room DESC" : " ORDER BY day, room")
            + " LIMIT ?";
    List<Booking> found = new ArrayList<>();
    try (PreparedStatement query =
            bind(sql, selection.owner(), selection.from(), selection.to(), selection.limit());
        ResultSet row = query.executeQuery()) {
      while (row.next()) {
        found.add(
            Booking.of(
                row.getInt(1), row.getInt(2), row.getInt(3), row.getBoolean(4), row.getLong(5)));
      }
    }
    return found;
  }

  @Override
  public void write(int room, int day, @Nullable Booking booking) throws SQLException {
    if (booking == null) {
      update("DELETE FROM bookings WHERE room = ? AND day = ?", room, day);
      return;
    }
    // An upsert alone would not conflict with a concurrent delete at REPEATABLE READ.
    int updated =
        update(
            "UPDATE bookings SET guest = ?, confirmed = ?, id = ? WHERE room = ? AND day = ?",
            booking.guest(),
            booking.confirmed(),
            booking.id(),
            room,
            day);
    if (updated == 0) {
      update(
          "INSERT INTO bookings VALUES (?, ?, ?, ?, ?) ON CONFLICT (room, day) DO UPDATE"
              + " SET guest = excluded.guest, confirmed = excluded.confirmed, id = excluded.id",
          room,
          day,
          booking.guest(),
          booking.confirmed(),
          booking.id());
    }
  }

  private int update(String sql, Object... parameters) throws SQLException {
    try (PreparedStatement statement = bind(sql, parameters)) {
      return statement.executeUpdate();
    }
  }

  private PreparedStatement bind(String sql, Object... parameters) throws SQLException {
    PreparedStatement statement = connection.prepareStatement(sql);
    for (int i = 0; i < parameters.length; i++) {
      statement.setObject(i + 1, parameters[i]);
    }
    return statement;
  }
}
