package dev.gamut.redis.cluster;

import dev.gamut.base.ByteReader;
import dev.gamut.base.ByteWriter;
import dev.gamut.base.Bytes;
import dev.gamut.base.MalformedException;
import dev.gamut.base.NodeId;
import dev.gamut.redis.command.Job;
import dev.gamut.redis.command.PubSubMessage;
import dev.gamut.redis.command.RedisCommandTable;
import dev.gamut.redis.executor.ExecutorTakeover;
import dev.gamut.redis.executor.WatchHandover;
import dev.gamut.redis.protocol.RespCodec;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Encodes a [RedisPeerMessage] as a type (u8) followed by its fields. A receiver ignores unknown
/// types and trailing fields. A field without a type is a varint, and `x*` is a count followed by
/// that many `x`. Types 1 to 9 start with the attachment.
///
///     1   open             table text · incarnation i64 · unfinished job*
///     2   run              job · connection · user text · resent u8 · cancelled u8 · content
///     3   cancel           job
///     4   done             job*
///     5   close
///     6   opened
///     7   moved            has leader u8 · leader · reason text · in doubt u8 · unstarted job*,
///                          which older nodes omit
///     8   replied          job · reply · is a failure u8
///     9   blocked          job · timeout ms · word bytes*
///     10  hello            Redis port
///     11  subscribed       kind u8 · name bytes · user text · added u8
///     12  publish          table text · channel bytes · payload bytes · sharded u8
///     13  load script      script bytes
///     14  flush scripts
///     15  delivered        incarnation i64 · job
///     16  sync
///     17  synced           nanoseconds since the last publication
///     18  pin script       script bytes
///     19  release scripts
///     20  cached script    script bytes · load time in microseconds i64
///     21  last flush       time in microseconds i64
///     22  handover         table text · in doubt u8 · origin i64 · last commit · first mark i64
///                          · end time · bucket time*
///     23  started          table text · origin i64 · first index · fence index
///
/// The content of a job starts with its kind (u8): 1 command, 2 `WATCH`, 3 transaction, and 4 a
/// transaction followed by the watched keys of other databases, `(table text · key bytes · version
/// · digest bytes)*`. Kind 4 and type 23 require cluster version 1.
///
/// The reply to `WATCH` ends with each key's digest. It is empty except for a stream, where it is
/// 16 bytes of the SHA-256 of `header text · expiration time i64`, without white space and
/// `"next":N`.
final class RedisPeerMessageCodec {
  private RedisPeerMessageCodec() {}

  static void write(RedisPeerMessage message, ByteWriter out) {
    switch (message) {
      case RedisPeerMessage.Open it ->
          out.u8(1)
              .varint(it.attachment())
              .text(it.table())
              .i64(it.incarnation())
              .list(it.outstanding(), out::varint);
      case RedisPeerMessage.Run it -> writeRun(it, out.u8(2));
      case RedisPeerMessage.Cancel it -> out.u8(3).varint(it.attachment()).varint(it.number());
      case RedisPeerMessage.Done it ->
          out.u8(4).varint(it.attachment()).list(it.numbers(), out::varint);
      case RedisPeerMessage.Close it -> out.u8(5).varint(it.attachment());
      case RedisPeerMessage.Opened it -> out.u8(6).varint(it.attachment());
      case RedisPeerMessage.Moved it ->
          out.u8(7)
              .varint(it.attachment())
              .optional(it.leader(), node -> out.varint(node.value()))
              .text(it.reason())
              .bool(it.isInDoubt())
              .list(it.unstarted(), out::varint);
      case RedisPeerMessage.Replied it -> {
        RespCodec.write(it.reply(), out.u8(8).varint(it.attachment()).varint(it.number()));
        out.bool(it.isFailure());
      }
      case RedisPeerMessage.Blocked it ->
          out.u8(9)
              .varint(it.attachment())
              .varint(it.number())
              .varint(it.timeoutMillis())
              .list(it.words(), out::bytes);
      case RedisPeerMessage.Hello(int port) -> out.u8(10).varint(port);
      case RedisPeerMessage.Subscribed it ->
          out.u8(11)
              .u8(it.topic().kind().ordinal())
              .bytes(it.topic().name())
              .text(it.principal())
              .bool(it.isAdded());
      case RedisPeerMessage.Publish(PubSubMessage it) ->
          out.u8(12).text(it.table()).bytes(it.channel()).bytes(it.payload()).bool(it.isSharded());
      case RedisPeerMessage.LoadScript(Bytes text) -> out.u8(13).bytes(text);
      case RedisPeerMessage.FlushScripts() -> out.u8(14);
      case RedisPeerMessage.Delivered it -> out.u8(15).i64(it.incarnation()).varint(it.number());
      case RedisPeerMessage.Sync() -> out.u8(16);
      case RedisPeerMessage.Synced(long quietNanos) -> out.u8(17).varint(quietNanos);
      case RedisPeerMessage.PinScript(Bytes text) -> out.u8(18).bytes(text);
      case RedisPeerMessage.ReleaseScripts() -> out.u8(19);
      case RedisPeerMessage.CachedScript it -> out.u8(20).bytes(it.text()).i64(it.loadedMicros());
      case RedisPeerMessage.LastScriptFlush(long micros) -> out.u8(21).i64(micros);
      case RedisPeerMessage.Handover it ->
          it.watches().write(out.u8(22).text(it.table()).bool(it.isInDoubt()));
      case RedisPeerMessage.Started it -> it.takeover().write(out.u8(23).text(it.table()));
    }
  }

  private static void writeRun(RedisPeerMessage.Run run, ByteWriter out) {
    out.varint(run.attachment()).varint(run.number()).varint(run.connection());
    run.job().write(out.text(run.principal()).bool(run.isResent()).bool(run.isCancelled()));
  }

  /// Returns null for a message of a later release, which is ignored, as are trailing fields.
  static @Nullable RedisPeerMessage read(ByteReader in, RedisCommandTable commands)
      throws MalformedException {
    return switch (in.u8()) {
      case 1 ->
          new RedisPeerMessage.Open(
              in.varint(), in.text(), in.i64(), in.list(1, ByteReader::varint));
      case 2 ->
          new RedisPeerMessage.Run(
              in.varint(),
              in.varint(),
              in.varint(),
              in.text(),
              in.bool(),
              in.bool(),
              Job.read(in, commands),
              0);
      case 3 -> new RedisPeerMessage.Cancel(in.varint(), in.varint());
      case 4 -> new RedisPeerMessage.Done(in.varint(), in.list(1, ByteReader::varint));
      case 5 -> new RedisPeerMessage.Close(in.varint());
      case 6 -> new RedisPeerMessage.Opened(in.varint());
      case 7 ->
          new RedisPeerMessage.Moved(
              in.varint(),
              in.bool() ? in.valid("node", it -> new NodeId(it.natural())) : null,
              in.text(),
              in.bool(),
              in.remaining() == 0 ? List.of() : in.list(1, ByteReader::varint));
      case 8 ->
          new RedisPeerMessage.Replied(in.varint(), in.varint(), RespCodec.read(in), in.bool());
      case 9 ->
          new RedisPeerMessage.Blocked(
              in.varint(), in.varint(), in.varint(), in.list(1, it -> it.bytes().copy()));
      case 10 -> new RedisPeerMessage.Hello(in.natural());
      case 11 ->
          new RedisPeerMessage.Subscribed(
              new PubSubTopic(
                  in.constant("kind of topic", PubSubTopic.Kind.values()), in.bytes().copy()),
              in.text(),
              in.bool());
      case 12 ->
          new RedisPeerMessage.Publish(
              new PubSubMessage(in.text(), in.bytes(), in.bytes(), in.bool()));
      case 13 -> new RedisPeerMessage.LoadScript(in.bytes().copy());
      case 14 -> new RedisPeerMessage.FlushScripts();
      case 15 -> new RedisPeerMessage.Delivered(in.i64(), in.varint());
      case 16 -> new RedisPeerMessage.Sync();
      case 17 -> new RedisPeerMessage.Synced(in.varint());
      case 18 -> new RedisPeerMessage.PinScript(in.bytes().copy());
      case 19 -> new RedisPeerMessage.ReleaseScripts();
      case 20 -> new RedisPeerMessage.CachedScript(in.bytes().copy(), in.i64());
      case 21 -> new RedisPeerMessage.LastScriptFlush(in.i64());
      case 22 -> new RedisPeerMessage.Handover(in.text(), in.bool(), WatchHandover.read(in));
      case 23 -> new RedisPeerMessage.Started(in.text(), ExecutorTakeover.read(in));
      default -> null;
    };
  }
}
