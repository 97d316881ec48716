/// Client connections.
package dev.gamut.node.connection;
