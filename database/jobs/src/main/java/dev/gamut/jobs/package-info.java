/// Selection of the background jobs that a node runs.
package dev.gamut.jobs;
