/// The replica interface, and replica creation for each strategy.
package dev.gamut.node.strategy;
