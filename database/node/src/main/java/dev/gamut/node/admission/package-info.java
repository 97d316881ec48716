/// Admission control and load shedding.
package dev.gamut.node.admission;
