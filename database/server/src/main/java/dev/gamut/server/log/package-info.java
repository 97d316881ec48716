/// Event log and log rotation.
package dev.gamut.server.log;
