package dev.gamut.bench.ycsb;

import java.util.Map;

/// Tells YCSB how to reach a running system.
///
/// @param classPath contains the class, its libraries and a recent HdrHistogram. The version that
///   YCSB includes cannot write logs on current JDKs
/// @param properties the YCSB properties that the binding reads
public record YcsbBinding(String className, String classPath, Map<String, String> properties) {}
