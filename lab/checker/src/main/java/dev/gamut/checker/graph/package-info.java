/// Directed graphs and cycle detection.
package dev.gamut.checker.graph;
