/// Dependencies of writes, for `causal` reads.
package dev.gamut.node.causal;
