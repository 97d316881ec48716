/// The basic load, run parameters, and the classes that all workloads share.
package dev.gamut.simulation.workload;
