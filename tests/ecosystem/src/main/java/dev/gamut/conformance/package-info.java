/// Driver of the Java client for the conformance suite.
package dev.gamut.conformance;
