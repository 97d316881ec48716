/// Discovery and activation of buggify points.
package dev.gamut.simulation.buggify;
