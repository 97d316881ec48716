package dev.gamut.fuzz;

import dev.gamut.base.ByteWriter;
import dev.gamut.base.Bytes;
import java.util.List;
import java.util.stream.IntStream;

/// Lets a short input stand for a long, repetitive one. Coverage does not reward the thousandth
/// level of nesting, so mutation alone would not find unbounded recursion or quadratic work.
///
/// The first `~~N` in an input, where N is a digit from 1 to 9, is replaced by 32 KiB of copies of
/// the N bytes before it.
final class Repetition {
  static final int SIZE = 32 << 10;

  private Repetition() {}

  static List<Bytes> markers() {
    return IntStream.rangeClosed(1, 9).mapToObj(length -> Bytes.utf8("~~" + length)).toList();
  }

  /// Returns the offset of the first marker, or -1 if there is none.
  static int find(Bytes input) {
    for (int at = 0; at + 2 < input.length(); at++) {
      int length = input.get(at + 2) - '0';
      boolean isMarker = input.get(at) == '~' && input.get(at + 1) == '~';
      if (isMarker && length >= 1 && length <= Math.min(9, at)) {
        return at;
      }
    }
    return -1;
  }

  static Bytes expand(Bytes input) {
    int at = find(input);
    if (at < 0) {
      return input;
    }
    Bytes repeated = input.slice(at - (input.get(at + 2) - '0'), at);
    ByteWriter out = new ByteWriter(input.length() + SIZE).raw(input.slice(0, at));
    for (int i = 0; i < SIZE / repeated.length(); i++) {
      out.raw(repeated);
    }
    return out.raw(input.slice(at + 3, input.length())).take();
  }
}
