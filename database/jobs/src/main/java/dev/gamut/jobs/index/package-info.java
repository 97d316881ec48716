/// Global index builds and maintenance.
package dev.gamut.jobs.index;
