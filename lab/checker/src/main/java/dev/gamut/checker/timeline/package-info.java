/// Timelines of the operations around a violation.
package dev.gamut.checker.timeline;
