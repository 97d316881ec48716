/// The commands that create, alter, migrate, repair and drop tables.
package dev.gamut.cli.table;
