package dev.gamut.model;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.base.Bytes;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Replicas decide by this, and must do so alike in every release: a line may be added here, and
/// none may change.
final class JsonEquivalenceTest {
  private static final String[][] SAME = {
    {"{\"apples\": 3}", "{\"apples\":3}", " { \"apples\" :\n3 } "},
    {"{\"a\":1,\"b\":{\"c\":[1,2],\"d\":null}}", "{\"b\":{\"d\":null,\"c\":[1,2]},\"a\":1}"},
    {"{\"a\":1,\"a\":2}", "{\"a\":2}", "{\"a\":2,\"\\u0061\":2}"},
    {"1", "1.0", "1.00e0", "10e-1", "0.1E+1", "0.001e3", "1e00"},
    {"0", "-0", "0.00", "0e5", "-0.0E-7", "0e99999999999999999999"},
    {"1e400", "10e399", "0.1e401"},
    {"-120.50", "-1205e-1", "-0.12050e3"},
    {"12345678901234567890", "12345678901234567890.0", "1234567890123456789e1"},
    {"\"ü/🚲\"", "\"\\u00fc\\/\\ud83d\\udeb2\"", "\"\\u00FC/\\uD83D\\uDEB2\""},
    {"\"\\u0000\\n\\t\"", "\"\\u0000\\u000a\\u0009\""},
    {"[1,[],{},\"\",true,false,null]", "[1, [ ], { }, \"\", true, false, null]"},
    {"\"\\ud83d\"", "\"\\uD83D\""},
  };

  private static final String[][] DIFFERENT = {
    {"1", "\"1\"", "[1]", "true", "null", "{}", "[]", "\"\"", "false", "-1", "10", "0.1", "0"},
    {"[1,2]", "[2,1]", "[12]", "[1,2,2]", "[[1,2]]", "[[1],2]", "[1,[2]]"},
    {"{\"a\":1}", "{\"A\":1}", "{\"a\":1,\"b\":1}", "{\"a\":{\"a\":1}}", "{\"\":1}", "[\"a\",1]"},
    {"12345678901234567890", "12345678901234567891", "1.2345678901234567e19"},
    {"1e400", "1e401", "-1e400", "1e-400"},
    {"{\"a\":1,\"a\":2}", "{\"a\":2,\"a\":1}"},
    {"\"ü\"", "\"u\u0308\"", "\"\\ud83d\"", "\"?\"", "\"\\ude00\""},
    {"1e999999999999999999", "10e999999999999999998"},
  };

  private static boolean isSame(String one, String other) {
    boolean isSame = Value.document(one).isSameAs(Value.document(other));
    assertEquals(isSame, Value.document(other).isSameAs(Value.document(one)), "the other way");
    return isSame;
  }

  @Test
  void theSameJsonIsTheSameDocumentHoweverItIsWritten() {
    for (String[] group : SAME) {
      for (String one : group) {
        for (String other : group) {
          assertTrue(isSame(one, other), one + " and " + other);
        }
      }
    }
  }

  @Test
  void otherJsonIsAnotherDocument() {
    for (String[] group : DIFFERENT) {
      for (String one : group) {
        for (String other : group) {
          assertEquals(one.equals(other), isSame(one, other), one + " and " + other);
        }
      }
    }
  }

  @Test
  void whatIsNoJsonEqualsItsOwnBytesOnly() {
    assertTrue(isSame("hello {", "hello {"));
    assertFalse(isSame("hello {", "hello  {"));
    assertFalse(isSame("{\"a\":1", "{\"a\": 1"));
  }

  @Test
  void bytesAreNoDocument() {
    Value bytes = Value.bytes(Bytes.utf8("{\"a\":1}"));
    assertFalse(bytes.isSameAs(Value.document("{\"a\":1}")));
    assertFalse(bytes.isSameAs(Value.bytes(Bytes.utf8("{\"a\": 1}"))));
    assertTrue(bytes.isSameAs(Value.bytes(Bytes.utf8("{\"a\":1}"))));
  }

  /// A million bytes of one kind: nothing here may take long or much, since every replica does it.
  @Test
  @Tag("slow")
  void largeDocumentsAreCompared() {
    for (String part : new String[] {"0,", "[],", "{\"a\":1},", "\"\\u0061\",", "1.5e-7,"}) {
      String parts = part.repeat((1 << 20) / part.length() - 2);
      assertTrue(isSame("[" + parts + "0]", "[ " + parts + "0 ]"), part);
      assertFalse(isSame("[" + parts + "0]", "[ " + parts + "1 ]"), part);
    }
    assertTrue(isSame("1" + "0".repeat(1 << 20), "1e" + (1 << 20)));
  }
}
