/// The node's wall-clock time.
package dev.gamut.node.clock;
