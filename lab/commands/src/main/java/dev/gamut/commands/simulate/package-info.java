/// The commands that run the simulator. See `lab/simulation/README.md`.
package dev.gamut.commands.simulate;
