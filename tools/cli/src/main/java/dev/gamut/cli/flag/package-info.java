/// The commands for feature flags.
package dev.gamut.cli.flag;
