package dev.gamut.simulation.redis;

import dev.gamut.base.Bytes;
import dev.gamut.base.Invariant;
import dev.gamut.client.core.Call;
import dev.gamut.client.core.Reply;
import dev.gamut.client.core.WriteTerms;
import dev.gamut.model.Acknowledgement;
import dev.gamut.model.Condition;
import dev.gamut.model.Key;
import dev.gamut.model.Value;
import dev.gamut.redis.command.Job;
import dev.gamut.redis.optimistic.RedisTableClient;
import dev.gamut.redis.protocol.Resp;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;

/// Overwrites keys through the native API, one after another, while a large transaction appends to
/// all of them. In either order, each key must then start with the new value, unless a failover of
/// an `async` table has lost that write and reported it.
final class NativeWrites {
  private static final int KEY_COUNT = 6;

  private NativeWrites() {}

  static void race(RedisCaller caller, RedisRunTopology shape) {
    String prefix = "raced:" + caller.entropy.nextLong() + ":";
    List<String> keys = IntStream.range(0, KEY_COUNT).mapToObj(i -> prefix + i).toList();
    List<Reply> replies = new ArrayList<>();
    // The first key is left to the transaction.
    caller
        .host
        .loop()
        .post(
            () ->
                caller
                    .host
                    .steps()
                    .start(() -> overwrite(caller, keys.subList(1, KEY_COUNT)), replies::addAll));
    List<Job.Command> commands = new ArrayList<>();
    keys.forEach(key -> commands.add(caller.command("append " + key + " +")));
    commands.add(caller.padding());
    List<Resp> appended =
        caller.submit(RedisRun.TABLE, new Job.Transaction(List.of(), commands)).parts();
    while (replies.isEmpty()) {
      caller.sleep(50_000_000);
    }
    List<RedisCaller.Answer> values =
        caller.pipeline(keys.stream().map(key -> "getdel " + key).toList());
    for (int i = 0; i <= replies.size(); i++) {
      if ((i == 0 || RedisTableClient.isDone(replies.get(i - 1))) && !values.get(i).isError()) {
        String suffix =
            appended.isEmpty() ? ".?" : i > 0 && appended.get(i).equals(Resp.of(1)) ? "" : ".";
        String value = String.join("", values.get(i).strings());
        boolean isPutUnseen =
            appended.isEmpty()
                ? value.matches(".?")
                : value.equals("+") && appended.get(i).equals(Resp.of(1));
        Invariant.check(
            value.matches((i == 0 ? "" : "put") + suffix)
                || (isPutUnseen
                    && Acknowledgement.ASYNC.equals(shape.mode())
                    && awaitLossReport(caller, keys.get(i))),
            "a large commit and native writes are linearizable: %s after %s",
            values,
            appended);
      }
    }
  }

  /// Returns whether the put of a key is listed as lost once the former leader has returned.
  private static boolean awaitLossReport(RedisCaller caller, String key) {
    Call list = new Call.GetConflicts(RedisRun.TABLE, Key.of(key), 1, 2 * RedisRun.SECOND);
    long deadlineNanos = caller.host.nanos() + 25 * RedisRun.SECOND;
    while (caller.host.nanos() < deadlineNanos) {
      if (caller.callNative(list) instanceof Reply.Conflicts lost && !lost.conflicts().isEmpty()) {
        return true;
      }
      caller.sleep(RedisRun.SECOND / 2);
    }
    return false;
  }

  /// Stops at the first failure.
  private static List<Reply> overwrite(RedisCaller caller, List<String> keys) {
    List<Reply> replies = new ArrayList<>();
    while (replies.size() < keys.size() && replies.stream().allMatch(RedisTableClient::isDone)) {
      caller.sleep(caller.entropy.below(30_000_000));
      replies.add(
          caller.callNative(
              new Call.Put(
                  RedisRun.TABLE,
                  Key.of(keys.get(replies.size())),
                  Value.bytes(Bytes.utf8("put")),
                  new Condition.Always(),
                  WriteTerms.within(5 * RedisRun.SECOND))));
    }
    return replies;
  }
}
