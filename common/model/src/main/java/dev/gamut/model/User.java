package dev.gamut.model;

import dev.gamut.base.ByteReader;
import dev.gamut.base.ByteWriter;
import dev.gamut.base.Bytes;
import dev.gamut.base.Invariant;
import dev.gamut.base.MalformedException;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Collections;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// A program or a person that the cluster knows by a token. Immutable.
///
/// @param name 1 to 64 of letters, digits, `-`, `_`, `.` and `@`, a letter first
/// @param digest of the token, SHA-256; empty where it is not told
/// @param rights by the names of tables, which need not be there yet; [#ALL_TABLES] for all
/// @param changedMillis when it was set, by the clock of the cluster; 0 while it is not
public record User(String name, Bytes digest, SortedMap<String, Right> rights, long changedMillis) {
  /// In place of a table's name: all tables. Who may administer those may administer the cluster.
  public static final String ALL_TABLES = "*";

  /// In place of a table's name: the backup role, which reads all tables and the users.
  public static final String BACKUP_ROLE = "gamut.backup";

  /// The part of [#INVALID_TOKEN] that every release sends. Connectors recognize the error by it.
  public static final String INVALID_TOKEN_CAUSE = "it was deleted or replaced";

  /// The error for a token that belongs to no user.
  public static final String INVALID_TOKEN =
      "invalid token: " + INVALID_TOKEN_CAUSE + ", or belongs to another cluster";

  public static final int DIGEST_SIZE = 32;
  private static final Pattern NAME = Pattern.compile("[A-Za-z][A-Za-z0-9_.@-]{0,63}");

  public User {
    Invariant.require(
        NAME.matcher(name).matches(),
        "a user name must have 1 to 64 characters from letters, digits, '-', '_', '.' and"
            + " '@', and start with a letter: '%s'",
        name);
    Invariant.require(
        digest.isEmpty() || digest.length() == DIGEST_SIZE, "a digest of %d", digest.length());
    Invariant.require(changedMillis >= 0, "changed at %d", changedMillis);
    Invariant.require(
        rights.size() <= Limits.USER_RIGHT_COUNT_MAX,
        "the user has privileges on %d tables; the limit is %d: grant privileges on '*' instead",
        rights.size(),
        Limits.USER_RIGHT_COUNT_MAX);
    rights = Collections.unmodifiableSortedMap(new TreeMap<>(rights));
  }

  public User(String name, Bytes digest, Map<String, Right> rights) {
    this(name, digest, new TreeMap<>(rights), 0);
  }

  /// What is kept of a token. Those are random, so that nobody guesses one from it.
  public static Bytes digest(String token) {
    try {
      MessageDigest sha = MessageDigest.getInstance("SHA-256");
      return Bytes.wrap(sha.digest(token.getBytes(StandardCharsets.UTF_8)));
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("every Java has SHA-256", e);
    }
  }

  /// Whether it may do that with a table.
  public boolean may(Right right, String table) {
    return has(rights.get(ALL_TABLES), right)
        || has(rights.get(table), right)
        || (right == Right.READ && rights.containsKey(BACKUP_ROLE));
  }

  /// Returns whether this user may read everything that a backup of the cluster contains.
  public boolean mayBackUp() {
    return mayAdministerCluster() || rights.containsKey(BACKUP_ROLE);
  }

  /// Whether it may change what belongs to no table: users, flags, and where replicas are.
  public boolean mayAdministerCluster() {
    return has(rights.get(ALL_TABLES), Right.ADMINISTER);
  }

  private static boolean has(@Nullable Right given, Right needed) {
    return given != null && given.includes(needed);
  }

  /// The same with these rights beside those that it has.
  public User granted(Map<String, Right> more) {
    TreeMap<String, Right> changed = new TreeMap<>(rights);
    more.forEach(
        (table, right) -> changed.merge(table, right, (one, two) -> one.includes(two) ? one : two));
    return new User(name, digest, changed, changedMillis);
  }

  /// The same without these rights. Who may no longer write a table still reads it.
  public User revoked(Map<String, Right> less) {
    TreeMap<String, Right> changed = new TreeMap<>(rights);
    less.forEach(
        (table, right) -> changed.computeIfPresent(table, (unused, has) -> has.without(right)));
    return new User(name, digest, changed, changedMillis);
  }

  /// The same, set at this time.
  public User changedAt(long millis) {
    return new User(name, digest, rights, millis);
  }

  /// The same with the token that another has.
  public User with(User other) {
    return new User(name, other.digest, rights, changedMillis);
  }

  /// The same without what its token can be compared with.
  public User withoutDigest() {
    return new User(name, Bytes.EMPTY, rights, changedMillis);
  }

  /// What is stored and sent: `name · digest · count · (table · right u8)… · changed varint`.
  public void write(ByteWriter out) {
    out.text(name).bytes(digest);
    writeRights(rights, out);
    out.varint(changedMillis);
  }

  public static void writeRights(SortedMap<String, Right> rights, ByteWriter out) {
    out.list(rights.entrySet(), right -> out.text(right.getKey()).u8(right.getValue().ordinal()));
  }

  public static SortedMap<String, Right> readRights(ByteReader in) throws MalformedException {
    TreeMap<String, Right> rights = new TreeMap<>();
    int count = in.count(2);
    for (int i = 0; i < count; i++) {
      rights.put(in.text(), in.constant("right", Right.values()));
    }
    return rights;
  }

  public static User read(ByteReader in) throws MalformedException {
    String name = in.text();
    Bytes digest = in.bytes();
    SortedMap<String, Right> rights = readRights(in);
    long changedMillis = in.varint();
    return in.valid("a user", unused -> new User(name, digest, rights, changedMillis));
  }
}
