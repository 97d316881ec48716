/// Databases that are measured with their own load generators. They run in separate processes, and
/// are never on Gamut's class path.
///
/// Maven downloads Apache Cassandra with its Java driver ([CassandraSystem], which runs on Java 17)
/// and YCSB ([MavenArtifact]) into the user's cache. PostgreSQL with `pgbench` and Redis with
/// `redis-benchmark` come from the host, or are unpacked from Debian packages.
package dev.gamut.bench.loadtool;
