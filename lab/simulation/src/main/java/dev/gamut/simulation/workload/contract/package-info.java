/// The contract test as a workload of ordinary runs.
package dev.gamut.simulation.workload.contract;
