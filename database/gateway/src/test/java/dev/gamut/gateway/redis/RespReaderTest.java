package dev.gamut.gateway.redis;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.gamut.base.Bytes;
import dev.gamut.base.MalformedException;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

final class RespReaderTest {
  private final RespReader reader = new RespReader();
  private final ByteBuf in = Unpooled.buffer();

  private List<String> read(String text) throws MalformedException {
    in.writeCharSequence(text, StandardCharsets.ISO_8859_1);
    List<String> commands = new ArrayList<>();
    for (var next = reader.read(in); next != null; next = reader.read(in)) {
      commands.add(
          next.refusal() == null
              ? next.words().stream().map(Bytes::toUtf8).toList().toString()
              : "refused");
    }
    return commands;
  }

  @Test
  void commandsMayBeCutAnywhere() throws MalformedException {
    String text =
        "*2\r\n$3\r\nget\r\n$2\r\n\r\n\r\n*0\r\n\r\nset 'a b' \"\\x41\\n\"\n*1\r\n$0\r\n\r\n";
    List<String> found = new ArrayList<>();
    for (int i = 0; i < text.length(); i++) {
      found.addAll(read(text.substring(i, i + 1)));
    }
    assertEquals(List.of("[get, \r\n]", "[set, a b, A\n]", "[]"), found);
    assertEquals(found, read(text));
  }

  @Test
  void aValueThatIsTooLargeIsSkippedAsItComes() throws MalformedException {
    assertEquals(List.of(), read("*3\r\n$3\r\nset\r\n$2000000\r\n" + "x".repeat(1_000_000)));
    assertEquals(0, in.readableBytes() + reader.size());
    assertEquals(
        List.of("refused", "[ping]"), read("x".repeat(1_000_000) + "\r\n$1\r\na\r\nping\r\n"));
  }

  @Test
  void whatHasNoEndIsRefused() {
    for (String wrong :
        List.of(
            "*x\r\n",
            "*3000000000\r\n",
            "*1\r\nfoo\r\n",
            "*1\r\n$-1\r\n",
            "*1\r\n$999999999\r\n",
            "get \"a\r\n",
            "x".repeat(70_000))) {
      ByteBuf bytes = Unpooled.copiedBuffer(wrong, StandardCharsets.ISO_8859_1);
      assertThrows(MalformedException.class, () -> new RespReader().read(bytes));
    }
  }
}
