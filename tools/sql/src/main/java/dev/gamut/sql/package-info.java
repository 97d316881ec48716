/// DuckDB queries over snapshots and backups, and result files.
package dev.gamut.sql;
