package dev.gamut.base;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.Test;

final class BytesTest {
  @Test
  void printableTextIsShownInAnyScript() {
    assertEquals("cé 東京😀", Bytes.utf8("cé 東京😀").toString());
  }

  @Test
  void invalidAndInvisibleCharactersAreShownInHexadecimal() {
    assertEquals("0x63c3", Bytes.utf8("cé").slice(0, 2).toString());
    assertEquals("0x610a", Bytes.utf8("a\n").toString());
    assertEquals("0xe280ae", Bytes.utf8(Character.toString(0x202e)).toString());
  }

  @Test
  void longTextIsTruncatedBetweenCharacters() {
    assertEquals("東".repeat(21) + "…(90)", Bytes.utf8("東".repeat(30)).toString());
  }
}
