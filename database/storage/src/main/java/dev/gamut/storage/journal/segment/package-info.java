/// Segment file format and index.
package dev.gamut.storage.journal.segment;
