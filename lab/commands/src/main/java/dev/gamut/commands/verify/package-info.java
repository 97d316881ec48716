/// The command that runs the contract test on a real cluster.
package dev.gamut.commands.verify;
