/// Continuous archiving, and the backup schedule that a node runs.
package dev.gamut.backup.archive;
