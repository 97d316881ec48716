/// The backup engine's connection to a cluster, and its errors.
package dev.gamut.backup;
