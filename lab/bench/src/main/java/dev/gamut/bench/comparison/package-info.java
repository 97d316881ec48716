/// Alternating runs of two systems under the same load on one machine.
package dev.gamut.bench.comparison;
