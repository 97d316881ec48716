/// Bulk writes of imported records.
package dev.gamut.importing;
