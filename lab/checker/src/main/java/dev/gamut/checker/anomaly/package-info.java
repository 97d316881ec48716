/// Anomaly descriptions and diagrams.
package dev.gamut.checker.anomaly;
