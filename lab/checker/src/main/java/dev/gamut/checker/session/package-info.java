/// Checker for session guarantees.
package dev.gamut.checker.session;
