/// Prometheus metrics.
package dev.gamut.server.metrics;
