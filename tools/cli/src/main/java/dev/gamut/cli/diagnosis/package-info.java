/// Causes of failed commands, and advice.
package dev.gamut.cli.diagnosis;
