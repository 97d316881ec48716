/// The command that imports files.
package dev.gamut.cli.importing;
