package dev.gamut.simulation.redis;

import dev.gamut.base.Bytes;
import dev.gamut.base.Invariant;
import dev.gamut.client.core.Call;
import dev.gamut.client.core.Reply;
import dev.gamut.client.core.WriteTerms;
import dev.gamut.model.Condition;
import dev.gamut.model.Key;
import dev.gamut.model.Value;
import dev.gamut.redis.RedisHost;
import dev.gamut.redis.command.Job;
import dev.gamut.redis.optimistic.TableClient;
import dev.gamut.redis.protocol.Resp;
import java.util.ArrayList;
import java.util.List;

/// Overwrites a key through the native API while a large transaction appends to it. In either
/// order, the key must then start with the new value.
final class NativeWrites {
  private NativeWrites() {}

  static void race(RedisCaller caller) {
    String key = "raced:" + caller.entropy.nextLong();
    Call put =
        new Call.Put(
            RedisRun.TABLE,
            Key.of(key),
            Value.bytes(Bytes.utf8("put")),
            new Condition.Always(),
            WriteTerms.within(5 * RedisRun.SECOND));
    List<Reply> replies = new ArrayList<>();
    caller
        .host
        .loop()
        .schedule(
            caller.host.nanos() + caller.entropy.below(40_000_000),
            () -> caller.host.call(RedisHost.NODE, put, replies::add));
    Job append =
        new Job.Transaction(
            List.of(), List.of(caller.padding(), caller.command("append " + key + " +")));
    List<Resp> appended = caller.submit(RedisRun.TABLE, append).parts();
    while (replies.isEmpty()) {
      caller.sleep(50_000_000);
    }
    RedisCaller.Answer last = caller.call("getdel " + key);
    if (TableClient.isDone(replies.getFirst()) && !last.isError()) {
      String expected =
          appended.isEmpty() ? "put.?" : appended.getLast().equals(Resp.of(1)) ? "put" : "put.";
      Invariant.check(
          String.join("", last.strings()).matches(expected),
          "a large commit and a native write are linearizable: %s after %s",
          last,
          appended);
    }
  }
}
