/// Sockets: listeners, dialers, links between nodes, and relays.
package dev.gamut.iosystem.network;
