package dev.gamut.redis.command;

import dev.gamut.base.ByteReader;
import dev.gamut.base.ByteWriter;
import dev.gamut.base.Bytes;
import dev.gamut.base.MalformedException;
import dev.gamut.base.Version;
import dev.gamut.client.core.Call;
import dev.gamut.client.core.Reply;
import dev.gamut.model.Condition;
import dev.gamut.model.Key;
import dev.gamut.model.Outcome;
import dev.gamut.model.Value;
import dev.gamut.redis.data.ItemWrite;
import java.util.List;

/// A watched key of another database. It becomes a condition of the commit.
///
/// @param version [Version#NONE] if the key is missing
/// @param streamDigest see [dev.gamut.redis.data.RedisItemFormat#streamDigest]
public record ForeignWatch(String table, Bytes key, Version version, Bytes streamDigest) {
  /// Returns whether the key is a stream, whose version also changes when a consumer group reads.
  private boolean isStream() {
    return !streamDigest.isEmpty();
  }

  /// Returns whether the key existed when it was watched.
  public boolean existed() {
    return !version.equals(Version.NONE);
  }

  /// Returns whether a transaction was aborted by a watched key, which follows its own keys.
  public static boolean hasChanged(Reply reply, int ownCount) {
    return reply instanceof Reply.Written(Outcome.Aborted aborted, _)
        && aborted.isCollision()
        && aborted.step() >= ownCount;
  }

  /// Returns an upper bound for the bytes of its condition in a commit.
  public int size() {
    return ItemWrite.sizeOf(Key.of(key));
  }

  /// Returns the longest prefix of some watches that fits into a number of bytes.
  public static List<ForeignWatch> within(List<ForeignWatch> watches, long bytes) {
    int count = 0;
    for (long left = bytes; count < watches.size() && watches.get(count).size() <= left; count++) {
      left -= watches.get(count).size();
    }
    return watches.subList(0, count);
  }

  /// Returns the part of a transaction that checks the key.
  public Call.Part toPart() {
    Condition read = existed() ? new Condition.VersionIs(version) : new Condition.Absent();
    return new Call.Part(
        table,
        Key.of(key),
        isStream() ? new Condition.ValueIs(Value.bytes(streamDigest)) : read,
        null);
  }

  void write(ByteWriter out) {
    version.write(out.text(table).bytes(key));
    out.bytes(streamDigest);
  }

  static ForeignWatch read(ByteReader in) throws MalformedException {
    return new ForeignWatch(in.text(), in.bytes(), Version.read(in), in.bytes());
  }
}
