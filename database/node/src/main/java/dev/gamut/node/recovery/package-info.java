/// Startup recovery and detection of lost data.
package dev.gamut.node.recovery;
