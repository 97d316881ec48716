/// Online migration: filling the target table, and cutover.
package dev.gamut.jobs.migration;
