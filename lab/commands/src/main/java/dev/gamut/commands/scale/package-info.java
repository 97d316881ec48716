/// The scale test, with data far larger than memory. See `lab/commands/README.md`.
package dev.gamut.commands.scale;
