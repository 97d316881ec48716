package dev.gamut.io;

import dev.gamut.base.Bytes;

/// What the other end of a connection has proven of itself.
public sealed interface Caller {
  Caller ANYBODY = new Anybody();
  Caller NODE = new Node();
  Caller ADMINISTRATOR = new Administrator();

  /// Nothing.
  record Anybody() implements Caller {}

  /// That it has a user's token.
  ///
  /// @param digest of the token, SHA-256
  record User(Bytes digest) implements Caller {}

  /// That it is a node of this cluster, which may ask in the name of others.
  record Node() implements Caller {}

  /// That it has the administrator's certificate, which needs no user and is the way back in.
  record Administrator() implements Caller {}
}
