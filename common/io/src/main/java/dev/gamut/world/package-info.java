/// The I/O interfaces that appear in released signatures. The others are in `dev.gamut.io`.
package dev.gamut.world;
