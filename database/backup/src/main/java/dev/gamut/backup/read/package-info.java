/// Reading tables from a cluster, completely or incrementally.
package dev.gamut.backup.read;
