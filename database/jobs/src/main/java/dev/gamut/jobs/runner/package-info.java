/// Execution of jobs on a client's event loop.
package dev.gamut.jobs.runner;
