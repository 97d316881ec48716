package dev.gamut.wire;

import dev.gamut.base.ByteWriter;
import dev.gamut.base.Bytes;
import dev.gamut.model.Condition;
import dev.gamut.model.Item;
import dev.gamut.model.Key;
import dev.gamut.model.PartitionBy;
import dev.gamut.model.Right;
import dev.gamut.model.Token;
import dev.gamut.model.Value;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The internal items of a Redis database that matter outside its executor. `RedisInternalKeys` in
/// the Redis service lists all of them.
public final class RedisItems {
  /// Exists while a commit of several log entries is unfinished. Only an executor can finish it.
  public static final Key PENDING = Key.of("@redis", "pending");

  /// The sort key prefix of the stored replies to forwarded commands.
  public static final String REPLIES = "replies/";

  /// The sort key prefix of the chunks, locks and skips of an unfinished commit.
  public static final String STAGED = "staged/";

  /// The sort key prefix of the locks of an unfinished commit.
  public static final String LOCKS = "staged/lock/";

  /// Exists if any [#skipOf] item does, and sorts after them.
  public static final Key HAS_SKIPS = Key.of("@redis", "staged/skips");

  /// The lock whose fencing token the writes of an executor carry.
  public static final String EXECUTOR_LOCK = "gamut.redis.executor";

  private static final List<Bytes> COMMIT_PREFIXES =
      Stream.of(PENDING, Key.of("@redis", STAGED))
          .flatMap(key -> Stream.of(PartitionBy.HASH, PartitionBy.RANGE).map(key::encodedKey))
          .toList();

  private static final Bytes HASHED_PREFIX = Key.of("@redis").encodedKey(PartitionBy.HASH);
  private static final Bytes RANGED_PREFIX = Key.of("@redis").encodedKey(PartitionBy.RANGE);

  private static final int HEADER_BYTES_MAX = 1_024;

  private static final Pattern IGNORED_BY_WATCH = Pattern.compile("\"next\"\\s*:\\s*\\d+|\\s");

  private RedisItems() {}

  /// Returns the item that lists the [#lockHash] of a Redis key to lock it while [#PENDING] exists.
  public static Key lockOf(Key key) {
    byte bucket = (byte) (Token.of(key.partitionKey()) >>> 56);
    return Key.of("@redis", LOCKS + HexFormat.of().toHexDigits(bucket));
  }

  /// Returns a key's entry in its lock item. A collision only makes another key wait.
  public static Bytes lockHash(Key key) {
    return new ByteWriter(Integer.BYTES).i32((int) Token.of(key.partitionKey())).take();
  }

  /// Returns whether the [#lockOf] item of a key exists, and lists it.
  public static boolean locks(Item.@Nullable Sibling lock, Key key) {
    Bytes hashes = lock == null ? Bytes.EMPTY : lock.value().bytes();
    Bytes hash = lockHash(key);
    for (int at = 0; at + hash.length() <= hashes.length(); at += hash.length()) {
      if (hashes.startsWith(hash, at)) {
        return true;
      }
    }
    return false;
  }

  /// Returns the item that records that another interface has overwritten a locked key.
  public static Key skipOf(Key key) {
    return Key.of("@redis", "staged/skip/" + digest(key.partitionKey(), 16).toHex());
  }

  /// Returns a digest of a stream's header and expiration time that its consumer groups do not
  /// affect.
  public static Bytes streamDigest(Item.Sibling header) {
    String entries = IGNORED_BY_WATCH.matcher(header.value().bytes().toUtf8()).replaceAll("");
    return digest(new ByteWriter().text(entries).i64(header.deadlineMillis()).take(), 16);
  }

  /// Returns whether a step only checks a stream, and specifies its [#streamDigest] as the value.
  public static boolean matchesStream(TransactionRequest.Step step, Item.Sibling item) {
    return step.write() == null
        && step.read() instanceof Condition.ValueIs(Value expected)
        && expected.kind() == Value.Kind.BYTES
        && item.value().kind() == Value.Kind.DOCUMENT
        && item.value().bytes().length() <= HEADER_BYTES_MAX
        && expected.bytes().equals(streamDigest(item));
  }

  /// Returns the first bytes of a name's SHA-256.
  public static Bytes digest(Bytes name, int size) {
    try {
      MessageDigest sha = MessageDigest.getInstance("SHA-256");
      sha.update(name.array(), name.offset(), name.length());
      return Bytes.wrap(sha.digest(), 0, size);
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("every JDK has SHA-256", e);
    }
  }

  /// Returns whether an encoded key, of either partitioning scheme, belongs to stored replies.
  public static boolean holdsReplies(Bytes encodedKey) {
    return startsWith(encodedKey, Key.of("@redis", REPLIES));
  }

  /// Returns whether a batch is applied only if a commit of several log entries is pending. Its
  /// values were checked against the table's size limit when they were staged, and a lower limit
  /// must not stall it.
  public static boolean advancesCommit(List<TransactionRequest.Step> steps) {
    return isOfExecutor(steps)
        && steps.stream()
            .anyMatch(
                step -> step.read() instanceof Condition.Present && isPending(step.encodedKey()));
  }

  /// Returns the privilege that a write requires. An executor applies a staged commit regardless of
  /// the table's size limit, so only users who may change that limit may store a part of one.
  public static Right rightFor(Operation.Write write) {
    for (Bytes prefix : COMMIT_PREFIXES) {
      if (write.encodedKey().startsWith(prefix) && !(write instanceof Operation.Delete)) {
        return Right.ADMINISTER;
      }
    }
    return Right.WRITE;
  }

  private static boolean isPending(Bytes encodedKey) {
    return encodedKey.equals(PENDING.encodedKey(PartitionBy.HASH))
        || encodedKey.equals(PENDING.encodedKey(PartitionBy.RANGE));
  }

  /// Returns whether the steps of a transaction carry an executor's fencing token.
  public static boolean isOfExecutor(List<TransactionRequest.Step> steps) {
    Operation.Write first = steps.isEmpty() ? null : steps.getFirst().write();
    return first != null
        && first.condition() instanceof Condition.Fenced fenced
        && fenced.lock().equals(EXECUTOR_LOCK);
  }

  /// Returns whether an encoded key, of either partitioning scheme, is that of an internal item.
  public static boolean isInternal(Bytes encodedKey) {
    Bytes prefix = encodedKey.startsWith(HASHED_PREFIX) ? HASHED_PREFIX : RANGED_PREFIX;
    return encodedKey.startsWith(prefix) && encodedKey.length() > prefix.length();
  }

  /// Returns whether a scan reads only internal items.
  public static boolean isInternal(Operation.Scan scan) {
    Key prefix = Key.of("@redis");
    Bytes to = scan.to();
    return to != null && startsWith(scan.from(), prefix) && startsWith(to, prefix);
  }

  private static boolean startsWith(Bytes encodedKey, Key prefix) {
    return encodedKey.startsWith(prefix.encodedKey(PartitionBy.HASH))
        || encodedKey.startsWith(prefix.encodedKey(PartitionBy.RANGE));
  }
}
