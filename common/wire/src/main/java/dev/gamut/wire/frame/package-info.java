/// Framing and the connection handshake.
package dev.gamut.wire.frame;
