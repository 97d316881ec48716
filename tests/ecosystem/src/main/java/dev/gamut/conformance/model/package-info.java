/// Driver of the Java client for the generated client test.
package dev.gamut.conformance.model;
