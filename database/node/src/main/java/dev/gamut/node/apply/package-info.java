/// Deterministic evaluation of writes that a log orders.
package dev.gamut.node.apply;
