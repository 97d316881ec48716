/// Linearizability checker.
package dev.gamut.checker.linearizability;
