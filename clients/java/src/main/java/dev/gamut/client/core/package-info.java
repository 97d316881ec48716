/// Calls, replies and settings, independent of threads and sockets.
package dev.gamut.client.core;
