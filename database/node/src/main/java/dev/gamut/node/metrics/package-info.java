/// Node status and counters.
package dev.gamut.node.metrics;
