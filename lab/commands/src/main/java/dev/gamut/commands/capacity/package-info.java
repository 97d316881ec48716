/// The command that measures the capacity of a cluster.
package dev.gamut.commands.capacity;
