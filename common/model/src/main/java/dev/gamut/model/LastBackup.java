package dev.gamut.model;

import java.time.Duration;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// When a complete backup of the cluster was made last, and where it is: a flag, so that every node
/// knows it.
///
/// @param location in JSON
public record LastBackup(long millis, String location) {
  /// The flag's name.
  public static final String FLAG = "gamut.backup";

  /// The prefix of the flag in whose name release 0.5.0 stores the instance id.
  public static final String INSTANCE_PREFIX = "gamut.instance.";

  /// Null if there was none.
  public static @Nullable LastBackup of(Catalog catalog) {
    Flag flag = catalog.flags().get(FLAG);
    return flag == null ? null : new LastBackup(flag.changedMillis(), flag.value());
  }

  /// @param location in JSON
  public static Flag flag(String location) {
    return new Flag(FLAG, Flag.ALL, location, 0);
  }

  /// As `3 h ago, in "/backups"`.
  public String text(Instant now) {
    Duration age = Duration.between(Instant.ofEpochMilli(millis), now);
    String ago =
        age.toHours() >= 48
            ? age.toDays() + " days"
            : age.toMinutes() >= 120 ? age.toHours() + " h" : Math.max(0, age.toMinutes()) + " min";
    return ago + " ago, in " + location;
  }

  /// As programs get it.
  public Map<String, Object> toMap() {
    Map<String, Object> fields = new LinkedHashMap<>();
    fields.put("time", Instant.ofEpochMilli(millis).toString());
    fields.put("location", location);
    return fields;
  }
}
