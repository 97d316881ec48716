/// Types shared by the models and the search.
package dev.gamut.checker.linearizability.problem;
