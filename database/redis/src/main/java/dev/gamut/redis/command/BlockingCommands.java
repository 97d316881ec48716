package dev.gamut.redis.command;

import dev.gamut.base.Bytes;
import dev.gamut.redis.command.RedisCommand.Keys;
import dev.gamut.redis.data.RedisKeyspace;
import dev.gamut.redis.data.ScoredMember;
import dev.gamut.redis.protocol.RedisArguments;
import dev.gamut.redis.protocol.RedisError;
import dev.gamut.redis.protocol.RedisNumbers;
import dev.gamut.redis.protocol.Resp;
import java.util.ArrayList;
import java.util.List;

/// The pops of lists and sorted sets that wait for an element.
public final class BlockingCommands {
  private BlockingCommands() {}

  static void addTo(RedisCommandTable table) {
    table.add("blpop", -3, true, Keys.ALL_BUT_LAST, (of, in) -> popList(of, in, false));
    table.add("brpop", -3, true, Keys.ALL_BUT_LAST, (of, in) -> popList(of, in, true));
    table.add("bzpopmin", -3, true, Keys.ALL_BUT_LAST, (of, in) -> popSortedSet(of, in, false));
    table.add("bzpopmax", -3, true, Keys.ALL_BUT_LAST, (of, in) -> popSortedSet(of, in, true));
    table.add("blmpop", -5, true, Keys.COUNTED_SECOND, (of, in) -> popMany(of, in, true));
    table.add("bzmpop", -5, true, Keys.COUNTED_SECOND, (of, in) -> popMany(of, in, false));
    table.write("brpoplpush", 4, Keys.TWO, (keys, in) -> move(keys, in, false));
    table.write("blmove", 6, Keys.TWO, (keys, in) -> move(keys, in, true));
  }

  private static long timeoutMillis(Bytes word) {
    double millis = RedisNumbers.real(word, "timeout is not a float or out of range") * 1_000;
    RedisError.require(millis > -1, "timeout is negative");
    RedisError.require(millis < 0x1p62, "timeout is out of range");
    return (long) Math.ceil(millis);
  }

  private static WouldBlock block(
      List<Bytes> keys, String type, long timeoutMillis, RedisArguments in) {
    return new WouldBlock(new WouldBlock.Wait(keys, type, timeoutMillis, in.words()));
  }

  private static Resp popList(RedisCommandContext execution, RedisArguments in, boolean isRight) {
    List<Bytes> names = in.next(in.left() - 1L);
    long timeout = timeoutMillis(in.next());
    for (Bytes key : execution.candidates(names)) {
      List<Bytes> taken = ListCommands.take(execution.keys(), key, isRight, 1);
      if (!taken.isEmpty()) {
        return Resp.array(Resp.of(key), Resp.of(taken.getFirst()));
      }
    }
    throw block(names, "list", timeout, in);
  }

  private static Resp popSortedSet(
      RedisCommandContext execution, RedisArguments in, boolean isGreatest) {
    List<Bytes> names = in.next(in.left() - 1L);
    long timeout = timeoutMillis(in.next());
    for (Bytes key : execution.candidates(names)) {
      List<ScoredMember> taken = SortedSetCommands.take(execution.keys(), key, isGreatest, 1);
      if (!taken.isEmpty()) {
        return Resp.array(
            Resp.of(key),
            Resp.of(taken.getFirst().member()),
            new Resp.Real(taken.getFirst().score()));
      }
    }
    throw block(names, "zset", timeout, in);
  }

  private static Resp popMany(RedisCommandContext execution, RedisArguments in, boolean isList) {
    Bytes time = in.next();
    MultiPopArguments all =
        isList
            ? MultiPopArguments.read(in, "left", "right")
            : MultiPopArguments.read(in, "min", "max");
    long timeout = timeoutMillis(time);
    MultiPopArguments pop = all.of(execution.candidates(all.keys()));
    Resp reply =
        isList
            ? ListCommands.popFirstOf(execution.keys(), pop)
            : SortedSetCommands.popFirstOf(execution.keys(), pop);
    if (reply instanceof Resp.Nil) {
      throw block(all.keys(), isList ? "list" : "zset", timeout, in);
    }
    return reply;
  }

  private static Resp move(RedisKeyspace keys, RedisArguments in, boolean hasSides) {
    Bytes from = in.next();
    Bytes to = in.next();
    boolean isFromRight = !hasSides || ListCommands.isRight(in);
    boolean isToRight = hasSides && ListCommands.isRight(in);
    long timeout = timeoutMillis(in.next());
    Resp reply = ListCommands.move(keys, from, to, isFromRight, isToRight);
    if (reply instanceof Resp.Nil) {
      throw block(List.of(from), "list", timeout, in);
    }
    return reply;
  }

  /// Where a reply has taken elements from that only its client will hold. The order is stored.
  public enum Taken {
    NOTHING,
    LEFT,
    RIGHT,
    SORTED_SET;

    /// The log message for elements that are [#isUnrestorable].
    public static final String DROPPED =
        "undelivered elements are dropped, because their key has another type";

    /// The start of the log message for any other error of an [#undo], which is retried.
    public static final String DELAYED = "undelivered elements wait to be pushed back: ";

    /// Returns whether the reply to an [#undo] is an error that rules out a retry.
    public static boolean isUnrestorable(Resp reply) {
      return reply instanceof Resp.Fault(String error) && error.startsWith("WRONGTYPE");
    }

    /// Classifies the reply to a job.
    public static Taken by(Job job, Resp reply) {
      if (!(reply instanceof Resp.Aggregate)
          || !(job instanceof Job.Command(RedisCommand command, List<Bytes> words))) {
        return NOTHING;
      }
      return switch (command.name()) {
        case "blpop" -> LEFT;
        case "brpop" -> RIGHT;
        case "bzpopmin", "bzpopmax", "bzmpop" -> SORTED_SET;
        case "blmpop" ->
            RedisArguments.word(words.get(Math.min(words.size() - 1, 3 + job.keys().size())))
                    .equals("left")
                ? LEFT
                : RIGHT;
        default -> NOTHING;
      };
    }

    /// Returns the command that restores the elements, for a reply that no client has received.
    public Job undo(Resp reply, RedisCommandTable table) {
      List<Resp> parts = ((Resp.Aggregate) reply).parts();
      if (this == SORTED_SET) {
        return table.job(addAgain(parts));
      }
      List<Bytes> words =
          new ArrayList<>(
              List.of(
                  Bytes.utf8(this == LEFT ? "lpush" : "rpush"),
                  ((Resp.Bulk) parts.getFirst()).bytes()));
      List<Resp> values =
          parts.getLast() instanceof Resp.Aggregate several
              ? several.parts()
              : List.of(parts.getLast());
      values.reversed().forEach(value -> words.add(((Resp.Bulk) value).bytes()));
      return table.job(words);
    }

    /// A member that was added again meanwhile keeps its new score.
    private static List<Bytes> addAgain(List<Resp> parts) {
      List<Bytes> words =
          new ArrayList<>(
              List.of(
                  Bytes.utf8("zadd"), ((Resp.Bulk) parts.getFirst()).bytes(), Bytes.utf8("nx")));
      List<Resp> pairs =
          parts.getLast() instanceof Resp.Aggregate several
              ? several.parts()
              : List.of(Resp.array(parts.subList(1, 3)));
      for (Resp each : pairs) {
        List<Resp> pair = ((Resp.Aggregate) each).parts();
        words.add(Bytes.utf8(RedisNumbers.text(((Resp.Real) pair.getLast()).value())));
        words.add(((Resp.Bulk) pair.getFirst()).bytes());
      }
      return words;
    }
  }
}
