/// The settings of a node, `node.json`, and sizing for the host.
package dev.gamut.server.config;
