package dev.gamut.model;

import dev.gamut.base.ByteReader;
import dev.gamut.base.ByteWriter;
import dev.gamut.base.Bytes;
import dev.gamut.base.Crc32c;
import dev.gamut.base.HybridTime;
import dev.gamut.base.MalformedException;
import dev.gamut.base.PartitionId;
import dev.gamut.base.Text;
import java.util.ArrayList;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SequencedMap;
import org.jspecify.annotations.Nullable;

/// What a session has seen, as it travels from one program to the next. Immutable.
///
/// Format 1, in Base64 for URLs without padding; shorter than 1 kB:
///
///     crc32c u32 · format u8 · flags u8 · stamp i64 · count varint · (partition varint · mark)…
///
/// @param stamp the latest that was seen: what the session writes is stamped later
/// @param marks of each partition that it has seen, those seen last at the end. In a mark of
///   partition 0, the sequence is the highest partition number that the session has seen
/// @param isCut whether it has seen partitions that have no mark here, for want of room
/// @param hasTransacted whether it has seen a transaction
public record SessionToken(
    HybridTime stamp,
    SequencedMap<PartitionId, SessionMark> marks,
    boolean isCut,
    boolean hasTransacted) {
  /// Of a session that has seen nothing.
  public static final SessionToken EMPTY =
      new SessionToken(HybridTime.ZERO, new LinkedHashMap<>(), false, false);

  private static final int FORMAT = 1;
  private static final int CUT = 1;
  private static final int TRANSACTED = 2;
  private static final int HEAD_SIZE = 14;

  /// Of the marks: in Base64 all of it is shorter than 1 kB then.
  private static final int MARKS_SIZE_MAX = 720;

  /// Returns by how many bytes the marks can grow before a token overflows; negative if it does.
  public static int spareBytes(Map<PartitionId, SessionMark> marks) {
    ByteWriter out = new ByteWriter(256);
    marks.forEach((partition, mark) -> mark.write(out.varint(partition.value())));
    return MARKS_SIZE_MAX - out.size();
  }

  /// As text that fits into a header. When not all marks do, those seen longest ago are left out.
  public String text() {
    ByteWriter written = new ByteWriter(256);
    List<Bytes> latest = new ArrayList<>();
    int size = 0;
    for (Map.Entry<PartitionId, SessionMark> entry : marks.reversed().entrySet()) {
      entry.getValue().write(written.varint(entry.getKey().value()));
      Bytes mark = written.take();
      size += mark.length();
      if (size > MARKS_SIZE_MAX) {
        break;
      }
      latest.addFirst(mark);
    }
    boolean isWhole = !isCut && latest.size() == marks.size();
    ByteWriter out = new ByteWriter(HEAD_SIZE + size);
    out.u8(FORMAT)
        .u8((isWhole ? 0 : CUT) | (hasTransacted ? TRANSACTED : 0))
        .i64(stamp.value())
        .varint(latest.size());
    latest.forEach(out::raw);
    Bytes body = out.take();
    byte[] all =
        new ByteWriter(4 + body.length()).i32(Crc32c.of(body)).raw(body).take().toByteArray();
    return Base64.getUrlEncoder().withoutPadding().encodeToString(all);
  }

  /// @throws IllegalArgumentException for what is no token, or a damaged one
  public static SessionToken parse(String text) {
    try {
      return read(Base64.getUrlDecoder().decode(text.strip()));
    } catch (MalformedException e) {
      throw damaged(e.getMessage(), e);
    } catch (IllegalArgumentException e) {
      throw damaged("not valid base64url", e);
    }
  }

  private static IllegalArgumentException damaged(@Nullable String how, Exception cause) {
    return new IllegalArgumentException(
        Text.format("the session token is invalid, truncated or corrupted (%s)", how), cause);
  }

  private static SessionToken read(byte[] bytes) throws MalformedException {
    if (bytes.length < HEAD_SIZE) {
      throw new MalformedException("too short");
    }
    ByteReader in = new ByteReader(Bytes.wrap(bytes));
    int checksum = in.i32();
    if (checksum != Crc32c.of(in.rest())) {
      throw new MalformedException("checksum mismatch");
    }
    in = new ByteReader(Bytes.wrap(bytes));
    in.i32();
    int format = in.u8();
    if (format != FORMAT) {
      throw new MalformedException("unsupported format " + format);
    }
    int flags = in.u8();
    HybridTime stamp = new HybridTime(in.i64());
    SequencedMap<PartitionId, SessionMark> marks = new LinkedHashMap<>();
    int count = in.count(2);
    for (int i = 0; i < count; i++) {
      marks.put(PartitionId.read(in), SessionMark.read(in));
    }
    in.finish();
    return new SessionToken(stamp, marks, (flags & CUT) != 0, (flags & TRANSACTED) != 0);
  }

  /// What it has seen of a partition; null when that is not known any more.
  public @Nullable SessionMark mark(PartitionId partition) {
    SessionMark mark = marks.get(partition);
    return mark != null || isCut ? mark : SessionMark.NONE;
  }
}
