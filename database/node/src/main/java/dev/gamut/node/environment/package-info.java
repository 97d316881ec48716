/// Settings and I/O interfaces supplied at startup.
package dev.gamut.node.environment;
