package dev.gamut.base;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import org.junit.jupiter.api.Test;

final class Utf8Test {
  private static boolean isTextForJava(byte[] bytes) {
    try {
      StandardCharsets.UTF_8.newDecoder().decode(ByteBuffer.wrap(bytes));
      return true;
    } catch (CharacterCodingException e) {
      return false;
    }
  }

  /// Every pair of bytes that may begin a character, and endings that complete each length or not.
  @Test
  void whatIsTextIsWhatJavaDecodesWithoutReplacingAnything() {
    byte[][] endings = {{}, {(byte) 0x80}, {(byte) 0xbf, (byte) 0x80}};
    for (int pair = 0xbf00; pair < 1 << 16; pair++) {
      for (byte[] ending : endings) {
        byte[] bytes = new byte[2 + ending.length];
        bytes[0] = (byte) (pair >> 8);
        bytes[1] = (byte) pair;
        System.arraycopy(ending, 0, bytes, 2, ending.length);
        Bytes text = Bytes.wrap(bytes);
        assertEquals(isTextForJava(bytes), Utf8.indexOfInvalid(text) < 0, text::toHex);
      }
    }
  }

  @Test
  void aReaderAcceptsTheReplacementCharacterButNoInvalidBytes() throws MalformedException {
    String valid = "Zürich \ufffd";
    assertEquals(valid, new ByteReader(new ByteWriter(16).text(valid).take()).text());
    for (String hex : new String[] {"ff", "41c3", "c080", "eda0bd", "f4908080", "efbfbdff"}) {
      Bytes invalid = Bytes.wrap(HexFormat.of().parseHex(hex));
      ByteReader in = new ByteReader(new ByteWriter(16).bytes(invalid).take());
      assertThrows(MalformedException.class, in::text, hex);
    }
  }

  @Test
  void theFirstByteThatIsNoTextIsNamed() {
    byte[] latin1 = "Zürich".getBytes(StandardCharsets.ISO_8859_1);
    assertEquals(1, Utf8.indexOfInvalid(Bytes.wrap(latin1)));
    assertEquals(-1, Utf8.indexOfInvalid(Bytes.utf8("Zürich 🚲")));
    assertEquals(1, Utf8.indexOfInvalid(Bytes.wrap(latin1, 0, 2)), "of the slice");
  }

  @Test
  void halfOfAnEmojiHasNoBytes() {
    for (String cut : new String[] {"a\ud83d", "\ude00a", "\ude00\ud83d", "\ud83d\ud83d\ude00"}) {
      var refused = assertThrows(IllegalArgumentException.class, () -> Bytes.utf8(cut));
      assertTrue(String.valueOf(refused.getMessage()).contains("unpaired surrogate"));
    }
    assertEquals("f09f9880", Bytes.utf8("\ud83d\ude00").toHex());
  }
}
