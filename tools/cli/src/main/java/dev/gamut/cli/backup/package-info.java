/// The commands that back up and restore tables.
package dev.gamut.cli.backup;
