/// The commands for secondary indexes.
package dev.gamut.cli.index;
