/// Records of failing seeds.
package dev.gamut.simulation.failure;
