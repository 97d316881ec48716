/// Nodes embedded in an application.
package dev.gamut.server.embedded;
