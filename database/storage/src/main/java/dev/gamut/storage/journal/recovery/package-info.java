/// Segment discovery and reading at startup.
package dev.gamut.storage.journal.recovery;
