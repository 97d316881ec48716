package dev.gamut.bench.application;

import java.io.IOException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/// The operations that an [ApplicationLoad] needs from a database. Thread-safe, provided that each
/// logical client has at most one operation in flight.
public interface ApplicationDatabase {
  /// A booking, identified by its room and its last night.
  record Stay(int room, int firstNight, int lastNight, String guest) {
    /// Returns whether both stays occupy the same room in some night.
    public boolean overlaps(Stay other) {
      return room == other.room && firstNight <= other.lastNight && other.firstNight <= lastNight;
    }
  }

  /// A user, identified by `id`.
  record User(String id, String email, String profile) {}

  /// Creates the table of stays.
  void createStays() throws IOException;

  /// Stores stays without checking for overlaps.
  void addStays(List<Stay> stays) throws IOException;

  /// In one serializable transaction, reads the room's first stay that ends in or after this stay's
  /// first night, and inserts this stay unless they overlap. Conflicts are retried.
  ///
  /// @return whether the stay was inserted
  CompletableFuture<Boolean> book(int client, Stay stay);

  /// Reads all stays. Those of a room are adjacent, and ordered by last night.
  void forEachStay(Consumer<Stay> action) throws IOException;

  /// Returns the number of booking transactions that were retried so far.
  long retries();

  /// Returns whether tables of users have a unique index on `email`. Those of a baseline do not.
  boolean hasUniqueIndex();

  /// Creates a table of users.
  void createUsers(String table) throws IOException;

  /// Inserts a user whose ID is new.
  ///
  /// @return false if another user has the address
  CompletableFuture<Boolean> insert(int client, String table, User user);

  /// Inserts or replaces a user.
  ///
  /// @return false if another user has the address
  CompletableFuture<Boolean> put(int client, String table, User user);

  /// Reads all users, in any order.
  void forEachUser(String table, Consumer<User> action) throws IOException;

  /// Returns the users with an address, using the unique index.
  List<User> findByEmail(String table, String email) throws IOException;
}
