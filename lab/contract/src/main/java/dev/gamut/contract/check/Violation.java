package dev.gamut.contract.check;

import java.util.List;

/// An observation that the guarantees do not permit.
///
/// @param guarantees the guarantees that together rule out the observation, in ascending order
/// @param table the table's name and options
/// @param history the relevant calls and faults, one per line
public record Violation(
    List<Guarantee> guarantees, String table, String message, List<String> history) {}
