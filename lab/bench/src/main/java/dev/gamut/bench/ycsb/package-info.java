/// Runs of the YCSB client, and their results.
package dev.gamut.bench.ycsb;
