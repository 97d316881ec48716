/// Workloads that rely on the database to enforce a rule: bookings must not overlap, and e-mail
/// addresses must be unique. Every system runs the same logic, and the same verification.
package dev.gamut.bench.application;
