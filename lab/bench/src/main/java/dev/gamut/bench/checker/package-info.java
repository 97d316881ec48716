/// Comparison with another history checker.
package dev.gamut.bench.checker;
