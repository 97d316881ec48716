package dev.gamut.wire;

import dev.gamut.base.Bytes;
import dev.gamut.model.Condition;
import dev.gamut.model.Key;
import dev.gamut.model.PartitionBy;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.List;

/// The internal items of a Redis database that matter outside its executor. See
/// `docs/internals/formats/redis.md`.
public final class RedisItems {
  /// Exists while a commit of several log entries is unfinished. Only an executor can finish it.
  public static final Key PENDING = Key.of("@redis", "pending");

  /// The sort key prefix of the stored replies to forwarded commands.
  public static final String REPLIES = "replies/";

  /// The sort key prefix of the locks of an unfinished commit.
  public static final String LOCKS = "staged/lock/";

  /// The lock whose fencing token the writes of an executor carry.
  public static final String EXECUTOR_LOCK = "gamut.redis.executor";

  private RedisItems() {}

  /// Returns the key of the item that locks a Redis key while [#PENDING] exists.
  public static Key lockOf(Key key) {
    return Key.of("@redis", LOCKS + digest(key.partitionKey(), 16).toHex());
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

  /// Returns whether a batch advances a commit of several log entries. Its values were checked
  /// against the table's size limit when they were staged, and a lower limit must not stall it.
  public static boolean advancesCommit(List<TransactionRequest.Step> steps) {
    return isOfExecutor(steps)
        && startsWith(
            steps.stream().filter(step -> step.write() != null).toList().getLast().encodedKey(),
            PENDING);
  }

  /// Returns whether the steps of a transaction carry an executor's fencing token.
  public static boolean isOfExecutor(List<TransactionRequest.Step> steps) {
    Operation.Write first = steps.isEmpty() ? null : steps.getFirst().write();
    return first != null
        && first.condition() instanceof Condition.Fenced fenced
        && fenced.lock().equals(EXECUTOR_LOCK);
  }

  /// Returns whether a scan reads only internal items.
  public static boolean isInternal(Operation.Scan scan) {
    Key prefix = Key.of("@redis");
    Bytes to = scan.to();
    return to != null && startsWith(scan.from(), prefix) && startsWith(to, prefix);
  }

  private static boolean startsWith(Bytes encodedKey, Key prefix) {
    return encodedKey.startsWith(prefix.place(PartitionBy.HASH))
        || encodedKey.startsWith(prefix.place(PartitionBy.RANGE));
  }
}
