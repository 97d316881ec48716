/// Status of other nodes, and communication with them.
package dev.gamut.node.peer;
