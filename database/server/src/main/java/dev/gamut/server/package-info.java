/// The process of a node: its data directory, startup and shutdown.
package dev.gamut.server;
