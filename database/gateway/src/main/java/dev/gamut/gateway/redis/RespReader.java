package dev.gamut.gateway.redis;

import dev.gamut.base.Bytes;
import dev.gamut.base.MalformedException;
import dev.gamut.base.Text;
import dev.gamut.model.Limits;
import io.netty.buffer.ByteBuf;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Reads commands from the bytes of a connection: arrays of strings, or lines as people type them.
/// It holds no more than has come, whatever lengths are announced.
final class RespReader {
  /// Of all words of a command together.
  static final int COMMAND_SIZE_MAX = 8 << 20;

  /// What a word takes in memory beside its bytes.
  static final int WORD_OVERHEAD = 48;

  private static final int LINE_LENGTH_MAX = 64 << 10;
  private static final int COUNT_MAX = 1 << 20;
  private static final int ANNOUNCED_SIZE_MAX = 512 << 20;

  private List<Bytes> words = new ArrayList<>();
  private long wordsLeft;
  private long size;

  /// Bytes of the word that comes next, with its line end; -1 until its length was read.
  private long bytesLeft = -1;

  private @Nullable String refusal;

  /// @param size what it takes in memory
  /// @param refusal why it was not read; null if it was
  record Received(List<Bytes> words, long size, @Nullable String refusal) {}

  /// What the command takes of which a part was read.
  long size() {
    return refusal == null ? size : 0;
  }

  /// Null until all of a command is there.
  ///
  /// @throws MalformedException when nobody can tell where the next command begins
  @Nullable Received read(ByteBuf in) throws MalformedException {
    while (wordsLeft <= 0) {
      String line = line(in);
      if (line == null) {
        return null;
      }
      if (line.startsWith("*")) {
        wordsLeft = length(line, Long.MIN_VALUE, COUNT_MAX, "invalid multibulk length");
      } else if (!line.isBlank()) {
        List<Bytes> typed = InlineCommand.words(line);
        return new Received(typed, line.length() + (long) WORD_OVERHEAD * typed.size(), null);
      }
    }
    for (; wordsLeft > 0; wordsLeft--) {
      if (!readWord(in)) {
        return null;
      }
    }
    Received received = new Received(words, size(), refusal);
    words = new ArrayList<>();
    size = 0;
    refusal = null;
    return received;
  }

  private boolean readWord(ByteBuf in) throws MalformedException {
    if (bytesLeft < 0) {
      String line = line(in);
      if (line == null) {
        return false;
      }
      if (!line.startsWith("$")) {
        throw new MalformedException(
            "expected '$', got '" + (line.isEmpty() ? "" : line.charAt(0)) + "'");
      }
      announce(length(line, 0, ANNOUNCED_SIZE_MAX, "invalid bulk length"));
    }
    if (refusal != null) {
      int skipped = (int) Math.min(bytesLeft, in.readableBytes());
      in.skipBytes(skipped);
      bytesLeft -= skipped;
    } else if (in.readableBytes() >= bytesLeft) {
      byte[] word = new byte[(int) bytesLeft - 2];
      in.readBytes(word).skipBytes(2);
      words.add(Bytes.wrap(word));
      size += word.length + WORD_OVERHEAD;
      bytesLeft = 0;
    }
    boolean isRead = bytesLeft == 0;
    bytesLeft = isRead ? -1 : bytesLeft;
    return isRead;
  }

  /// A command that is too large is skipped, so that the connection goes on.
  private void announce(long length) {
    bytesLeft = length + 2;
    if (length > Limits.VALUE_SIZE_MAX) {
      refusal =
          Text.format("a value is limited to 1 MiB in Gamut, and this one has %,d bytes", length);
    } else if (refusal == null && size + length > COMMAND_SIZE_MAX) {
      refusal = "a command is limited to 8 MiB and about 150,000 arguments in Gamut: split it";
    }
    if (refusal != null) {
      words.clear();
    }
  }

  private static long length(String line, long least, long most, String otherwise)
      throws MalformedException {
    try {
      long length = Long.parseLong(line, 1, line.length(), 10);
      if (length >= least && length <= most) {
        return length;
      }
    } catch (NumberFormatException e) {
      throw new MalformedException(otherwise, e);
    }
    throw new MalformedException(otherwise);
  }

  private static @Nullable String line(ByteBuf in) throws MalformedException {
    int length = in.bytesBefore(Math.min(in.readableBytes(), LINE_LENGTH_MAX), (byte) '\n');
    if (length < 0) {
      if (in.readableBytes() >= LINE_LENGTH_MAX) {
        throw new MalformedException("too big inline request");
      }
      return null;
    }
    boolean hasReturn = length > 0 && in.getByte(in.readerIndex() + length - 1) == '\r';
    String line =
        in.toString(in.readerIndex(), hasReturn ? length - 1 : length, StandardCharsets.ISO_8859_1);
    in.skipBytes(length + 1);
    return line;
  }
}
