/// Workloads and checks of the fault test.
package dev.gamut.commands.faults.workload;
