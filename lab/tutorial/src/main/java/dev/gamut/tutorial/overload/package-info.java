/// Overload scenario.
package dev.gamut.tutorial.overload;
