/// The SQL command and its prompt.
package dev.gamut.cli.sql;
