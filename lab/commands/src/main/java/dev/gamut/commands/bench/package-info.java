/// The commands that run benchmarks, also against other databases.
package dev.gamut.commands.bench;
