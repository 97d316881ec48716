/// Mutation score and line coverage of the simulator.
package dev.gamut.mutation;
