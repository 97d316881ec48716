/// The commands that measure the latency of strategies and consistency levels.
package dev.gamut.commands.latency;
