/// Event queue, trace, random numbers, fault kinds.
package dev.gamut.simulation.event;
