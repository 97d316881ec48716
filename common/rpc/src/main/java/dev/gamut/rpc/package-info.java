/// Connections to nodes; isolation of slow or failed nodes.
package dev.gamut.rpc;
