/// gRPC and HTTP clients for benchmarks.
package dev.gamut.bench.api;
