/// Conversion of input files to JSON documents.
package dev.gamut.importing.records;
