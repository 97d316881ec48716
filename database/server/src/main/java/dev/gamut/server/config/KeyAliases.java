package dev.gamut.server.config;

import dev.gamut.base.Text;
import java.util.List;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/// The alternative keys of `node.json`. Files that Gamut writes use them, because every release can
/// read them.
public final class KeyAliases {
  /// @param parent the key of the object, or of the list of objects, that contains the key
  private record Alias(String parent, String name, String standardName) {}

  private static final List<Alias> ALL =
      List.of(
          new Alias("nodes", "framePort", "port"),
          new Alias("tls", "folder", "directory"),
          new Alias("log", "fileMebibytesMax", "fileSizeMebibytes"),
          new Alias("log", "filesMax", "fileCount"));

  private KeyAliases() {}

  /// Replaces the aliases in the top-level object of a file with the standard keys.
  ///
  /// @throws ConfigException if an object has both a key and its alias
  public static void replace(ConfigJsonFields root) throws ConfigException {
    for (Alias alias : ALL) {
      JsonNode parent = root.node().path(alias.parent());
      for (JsonNode each : parent.isArray() ? parent.values() : List.of(parent)) {
        if (each instanceof ObjectNode object && object.has(alias.name())) {
          if (object.has(alias.standardName())) {
            throw new ConfigException(
                Text.format(
                    "%s: %s has both %s and its alias %s; remove one of them",
                    root.file(), alias.parent(), alias.standardName(), alias.name()));
          }
          object.set(alias.standardName(), object.remove(alias.name()));
        }
      }
    }
  }
}
