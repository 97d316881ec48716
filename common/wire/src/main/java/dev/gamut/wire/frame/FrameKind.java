package dev.gamut.wire.frame;

import dev.gamut.base.MalformedException;

/// The type of a frame. The codes are part of the format, and are never reused.
public enum FrameKind {
  /// The first frame from the side that connects: a [Hello].
  HELLO(1),
  /// The response that accepts the connection: a [Welcome].
  WELCOME(2),
  /// The response that rejects the connection: a [Refused].
  REFUSED(3),
  /// Messages of the layer above, such as requests and responses.
  DATA(4),
  /// The last frame from the side that closes the connection: a [GoodbyeFrame].
  GOODBYE(5),
  /// Requests a [#PONG], to check that the peer is alive. It has no payload.
  PING(6),
  /// The response to a [#PING]. It has no payload.
  PONG(7);

  /// The format of the payload, which is 1 for every kind.
  static final int FORMAT = 1;

  private static final FrameKind[] BY_CODE = new FrameKind[8];

  static {
    for (FrameKind kind : values()) {
      BY_CODE[kind.code] = kind;
    }
  }

  private final int code;

  FrameKind(int code) {
    this.code = code;
  }

  int code() {
    return code;
  }

  static FrameKind of(int code, int format) throws MalformedException {
    if (code < 1 || code >= BY_CODE.length) {
      throw new MalformedException("unknown kind of frame: " + code);
    }
    if (format != FORMAT) {
      throw new MalformedException("unknown format " + format + " of frame " + BY_CODE[code]);
    }
    return BY_CODE[code];
  }
}
