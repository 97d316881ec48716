/// Load generation and cost measurement.
package dev.gamut.bench;
