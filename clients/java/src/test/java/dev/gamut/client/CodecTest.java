package dev.gamut.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.model.Value;
import java.io.IOException;
import java.io.InputStream;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.math.BigInteger;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;

/// JSON of objects, and a class path without Jackson.
final class CodecTest {
  record Point(int x, int y) {}

  record Note(String title, int stars, boolean done, Optional<String> text, List<String> tags) {}

  private static final class Opaque {
    int count = 1;
  }

  private static final class Marker {}

  private interface Shape {}

  private record Circle(int radius) implements Shape {}

  @Test
  void anObjectIsNotStoredWithoutItsFields() {
    assertEquals(1, new Opaque().count);
    assertThrows(CodecException.class, () -> Codec.json(Opaque.class).encode(new Opaque()));
    assertThrows(
        CodecException.class, () -> Codec.jsonList(Object.class).encode(List.of(new Opaque())));
    assertThrows(CodecException.class, () -> Codec.json(Shape.class).encode(new Circle(1)));
    assertEquals("{}", Codec.json(Marker.class).encode(new Marker()).asText());
  }

  @Test
  void fieldsMayComeAndGo() {
    Codec<Point> points = Codec.json(Point.class);
    assertEquals("{\"x\":1,\"y\":2}", points.encode(new Point(1, 2)).asText());
    assertEquals(new Point(1, 2), points.decode(Value.document("{\"y\":2,\"x\":1,\"z\":3}")));
    for (String wrong : List.of("null", "[]", "{\"x\":\"a\",\"y\":2}", "{\"x\":null}")) {
      Exception thrown =
          assertThrows(CodecException.class, () -> points.decode(Value.document(wrong)));
      assertTrue(String.valueOf(thrown.getMessage()).contains("Point"), thrown.toString());
    }
  }

  @Test
  void whatADocumentDoesNotHaveIsEmpty() {
    record Local(Note note) {}

    Codec<Local> locals = Codec.json(Local.class);
    assertEquals("null", "" + locals.decode(Value.document("{}")).note());
    Note note = Codec.json(Note.class).decode(Value.document("{\"title\":\"a\"}"));
    assertEquals("Note[title=a, stars=0, done=false, text=Optional.empty, tags=null]", "" + note);
  }

  @Test
  void aFractionIsNotTruncatedToFitAnIntegerType() {
    List<Class<?>> types =
        List.of(
            byte.class,
            short.class,
            int.class,
            long.class,
            Byte.class,
            Short.class,
            Integer.class,
            Long.class,
            BigInteger.class,
            AtomicInteger.class,
            AtomicLong.class,
            OptionalInt.class,
            OptionalLong.class);
    for (Class<?> type : types) {
      assertEquals("100", rewritten(Codec.json(type), "100.0"), type.getName());
      assertThrows(CodecException.class, () -> rewritten(Codec.json(type), "-0.75"), "" + type);
      Codec<?> array = Codec.json(type.arrayType());
      assertEquals(rewritten(array, "[1,20]"), rewritten(array, "[1,2e1]"), type.getName());
      assertThrows(CodecException.class, () -> rewritten(array, "[1,2.5]"), type.getName());
    }
    Exception thrown =
        assertThrows(
            CodecException.class, () -> rewritten(Codec.json(Point.class), "{\"x\":999.99}"));
    assertTrue(thrown.toString().contains("999.99 is not an integer"), thrown.toString());
    assertThrows(CodecException.class, () -> rewritten(Codec.json(int.class), "3e9"));
  }

  @Test
  void aLargeIntegerWithADecimalPointIsNotRounded() {
    for (Class<?> type :
        List.of(long.class, Long.class, AtomicLong.class, OptionalLong.class, BigInteger.class)) {
      for (long number : List.of(9007199254740993L, Long.MAX_VALUE, Long.MIN_VALUE + 1)) {
        assertEquals("" + number, rewritten(Codec.json(type), number + ".0"), type.getName());
        Codec<?> array = Codec.json(type.arrayType());
        assertEquals("[" + number + "]", rewritten(array, "[" + number + ".0]"), type.getName());
      }
    }
    for (String beyond : List.of("9223372036854775808.0", "-9223372036854775809.0", "1e999999")) {
      assertThrows(CodecException.class, () -> rewritten(Codec.json(long.class), beyond), beyond);
    }
  }

  @Test
  void missingAndNullIntegersAreEmpty() {
    record Counts(OptionalInt optional, Integer boxed, List<Long> list) {}

    for (String json : List.of("{}", "{\"optional\":null,\"boxed\":null,\"list\":null}")) {
      assertEquals(
          "Counts[optional=OptionalInt.empty, boxed=null, list=null]",
          "" + Codec.json(Counts.class).decode(Value.document(json)));
    }
  }

  @Test
  void anUntypedNumberIsADoubleUnlessThatWouldChangeIt() {
    String exact = "{\"a\":12345678901234567.89,\"b\":1E+400,\"c\":1E-400,\"d\":0.1,\"e\":-0.0}";
    assertEquals(exact, rewritten(Codec.jsonMap(Object.class), exact));
    assertEquals(exact, rewritten(Codec.jsonMap(Number.class), exact));
    assertEquals(exact, rewritten(Codec.json(JsonNode.class), exact));
    Value plain = Value.document("[9.90,1e2,7,3000000000]");
    assertEquals(List.of(9.9, 100.0, 7, 3000000000L), Codec.jsonList(Object.class).decode(plain));
    assertEquals(List.of(9.9, 100.0, 7, 3000000000L), Codec.jsonList(Number.class).decode(plain));
    assertTrue(Codec.json(JsonNode.class).decode(plain).get(0).isDouble());
    for (String wrong : List.of("1e99999999999", "1e-99999999999", "1.5 2", "")) {
      assertThrows(CodecException.class, () -> Codec.json(Object.class).decode(Value.text(wrong)));
    }
  }

  private static <T> String rewritten(Codec<T> codec, String json) {
    return codec.encode(codec.decode(Value.document(json))).asText();
  }

  @Test
  void withoutJacksonOnlyJsonCodecsAreMissingAndSaySo() throws Exception {
    Class<?> codec = new WithoutJackson().loadClass(Codec.class.getName());
    assertInstanceOf(Object.class, codec.getMethod("text").invoke(null));
    Method json = codec.getMethod("json", Class.class);
    Throwable thrown =
        assertThrows(InvocationTargetException.class, () -> json.invoke(null, String.class))
            .getCause();
    assertInstanceOf(IllegalStateException.class, thrown);
    assertTrue(thrown.toString().contains("add tools.jackson.core:jackson-databind"));
  }

  /// Loads the client's classes anew, and finds no Jackson for them.
  private static final class WithoutJackson extends ClassLoader {
    WithoutJackson() {
      super(CodecTest.class.getClassLoader());
    }

    @Override
    protected Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
      if (name.startsWith("tools.jackson.")) {
        throw new ClassNotFoundException(name);
      }
      if (!name.startsWith("dev.gamut.")) {
        return super.loadClass(name, resolve);
      }
      Class<?> known = findLoadedClass(name);
      return known == null ? define(name) : known;
    }

    private Class<?> define(String name) throws ClassNotFoundException {
      try (InputStream in = getResourceAsStream(name.replace('.', '/') + ".class")) {
        if (in == null) {
          throw new ClassNotFoundException(name);
        }
        byte[] bytes = in.readAllBytes();
        return defineClass(name, bytes, 0, bytes.length);
      } catch (IOException e) {
        throw new ClassNotFoundException(name, e);
      }
    }
  }
}
