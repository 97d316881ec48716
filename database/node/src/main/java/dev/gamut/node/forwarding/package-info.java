/// Forwarding of requests to nodes that the client cannot reach.
package dev.gamut.node.forwarding;
