/// The `gamut` command: its entry point [Main], common options, output and errors.
package dev.gamut.cli;
