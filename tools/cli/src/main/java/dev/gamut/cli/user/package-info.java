/// The commands for users and their privileges.
package dev.gamut.cli.user;
