/// Rounding of measurements.
package dev.gamut.bench.report;
