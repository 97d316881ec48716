/// Detection of transaction anomalies in dependency graphs, as in Elle (Kingsbury and Alvaro,
/// 2020).
package dev.gamut.checker.transaction;
