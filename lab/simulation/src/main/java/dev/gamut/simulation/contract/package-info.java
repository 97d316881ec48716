/// The contract test in the simulator, and its Java driver.
package dev.gamut.simulation.contract;
