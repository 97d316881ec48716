/// Seeded, virtual-time implementations of the interfaces in `dev.gamut.io`.
package dev.gamut.simulation.world;
