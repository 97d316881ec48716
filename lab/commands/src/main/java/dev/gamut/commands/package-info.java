/// Commands that test and measure Gamut.
package dev.gamut.commands;
