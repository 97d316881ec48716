/// The browser lab, in which users inject faults into a running cluster.
package dev.gamut.tutorial.live;
