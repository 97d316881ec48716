/// Unreplicated tables.
package dev.gamut.node.strategy.local;
