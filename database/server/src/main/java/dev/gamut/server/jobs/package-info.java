/// Threads that run the background jobs and the backup schedule.
package dev.gamut.server.jobs;
