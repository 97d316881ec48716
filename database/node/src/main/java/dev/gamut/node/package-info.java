/// The node: [Node] assembles the components, the router and the local replicas.
package dev.gamut.node;
