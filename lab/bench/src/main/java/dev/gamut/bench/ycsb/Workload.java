package dev.gamut.bench.ycsb;

import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;

/// The load phase and the core workloads of YCSB, in the order that YCSB recommends: D and E insert
/// records, so they come last.
public enum Workload {
  LOAD("uniform", "insert=1"),
  A("zipfian", "read=0.5 update=0.5"),
  B("zipfian", "read=0.95 update=0.05"),
  C("zipfian", "read=1"),
  F("zipfian", "read=0.5 readmodifywrite=0.5"),
  D("latest", "read=0.95 insert=0.05"),
  E("zipfian", "scan=0.95 insert=0.05");

  private final String distribution;
  private final String proportions;

  Workload(String distribution, String proportions) {
    this.distribution = distribution;
    this.proportions = proportions;
  }

  public String label() {
    return name().toLowerCase(Locale.ROOT);
  }

  /// Returns the properties of YCSB's files `workloada` to `workloadf`, without the counts.
  Map<String, String> properties() {
    Map<String, String> properties = new LinkedHashMap<>();
    properties.put("workload", "site.ycsb.workloads.CoreWorkload");
    properties.put("requestdistribution", distribution);
    properties.put("maxscanlength", "100");
    properties.put("readproportion", "0");
    properties.put("updateproportion", "0");
    for (String proportion : proportions.split(" ", -1)) {
      String[] parts = proportion.split("=", -1);
      properties.put(parts[0] + "proportion", parts[1]);
    }
    return properties;
  }
}
