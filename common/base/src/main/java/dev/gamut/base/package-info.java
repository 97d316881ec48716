/// Identifiers, byte strings, hybrid logical time, binary encoding, invariant checks, injected
/// bugs, `RandomSource`.
package dev.gamut.base;
