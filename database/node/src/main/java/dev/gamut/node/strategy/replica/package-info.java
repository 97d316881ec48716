/// Code shared by all strategies.
package dev.gamut.node.strategy.replica;
