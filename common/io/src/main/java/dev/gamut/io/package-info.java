/// Interfaces to disks, networks, clocks, timers and event loops, which the simulator replaces.
package dev.gamut.io;
