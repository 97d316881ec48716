/// The commands that run nodes and local clusters, and show their status and logs.
package dev.gamut.cli.local;
