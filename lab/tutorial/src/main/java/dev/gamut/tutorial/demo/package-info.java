/// The guided demonstration of a failover and of the simulator.
package dev.gamut.tutorial.demo;
