package dev.gamut.gateway.redis;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import dev.gamut.base.Bytes;
import dev.gamut.base.MalformedException;
import dev.gamut.base.RandomSource;
import dev.gamut.fuzz.FuzzTarget;
import dev.gamut.fuzz.Inputs;
import dev.gamut.model.ModelSamples;
import dev.gamut.redis.protocol.Resp;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Checks that the commands of a RESP stream, and the error that ends it, do not depend on how the
/// stream is split, and that every command can be written and read again.
public final class RespTarget implements FuzzTarget {
  private record Decoded(List<RespReader.Received> commands, @Nullable String error) {}

  @Override
  public List<Bytes> seeds(RandomSource random) {
    List<Bytes> seeds = new ArrayList<>();
    for (int count = 1; count <= 8; count++) {
      Bytes command = encode(ModelSamples.list(count, () -> ModelSamples.bytes(random, 20)));
      seeds.add(Bytes.concat(command, encode(List.of(Bytes.utf8("PING")))));
    }
    seeds.add(Bytes.utf8("SET key \"a\\x41\\n\" 'b\\'c'\r\n\r\n*0\r\nGET key\n"));
    return seeds;
  }

  @Override
  public List<Bytes> dictionary() {
    return Inputs.words(
        "\r\n *-1 *1048576 $-1 $1048576 $1048577 $536870912 9223372036854775807 \\x");
  }

  /// The fuzzer's hooks allocate about 700 bytes for each line that they see compared. A line can
  /// be a single byte, and the stream is decoded three times.
  @Override
  public long allocationMax(int inputLength) {
    return FuzzTarget.super.allocationMax(2 * inputLength);
  }

  @Override
  public boolean check(Bytes input) {
    Decoded whole = decode(List.of(input));
    for (int sizeMax : new int[] {3, 200}) {
      assertEquals(whole, decode(Inputs.split(input, sizeMax)), "split stream");
    }
    // A round trip allocates more than parsing does, so repeated commands are checked once.
    for (RespReader.Received command : new LinkedHashSet<>(whole.commands())) {
      if (command.refusal() == null) {
        assertFalse(command.words().isEmpty(), "a command has no name");
        for (Bytes word : command.words()) {
          assertEquals(word.length(), word.array().length, "memory retained by a word");
        }
        Decoded again = decode(List.of(encode(command.words())));
        assertEquals(command.words(), again.commands().getFirst().words(), "round trip");
      }
    }
    return whole.error() == null && !whole.commands().isEmpty();
  }

  private static Bytes encode(List<Bytes> words) {
    return RespWriter.encode(Resp.strings(Resp.Shape.ARRAY, words), false);
  }

  private static Decoded decode(List<Bytes> parts) {
    RespReader reader = new RespReader();
    List<RespReader.Received> commands = new ArrayList<>();
    ByteBuf in = Unpooled.buffer();
    try {
      for (Bytes part : parts) {
        in.writeBytes(part.array(), part.offset(), part.length());
        for (var command = reader.read(in); command != null; command = reader.read(in)) {
          commands.add(command);
        }
      }
      return new Decoded(commands, null);
    } catch (MalformedException e) {
      return new Decoded(commands, e.getMessage());
    } finally {
      in.release();
    }
  }
}
