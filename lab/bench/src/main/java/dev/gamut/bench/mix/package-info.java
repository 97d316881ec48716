/// Mixed workloads on one table.
package dev.gamut.bench.mix;
