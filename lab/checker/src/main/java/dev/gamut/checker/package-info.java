/// Consistency checkers for histories from any system.
package dev.gamut.checker;
