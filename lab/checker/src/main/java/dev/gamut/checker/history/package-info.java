/// Histories: operations with their invocations and completions.
package dev.gamut.checker.history;
