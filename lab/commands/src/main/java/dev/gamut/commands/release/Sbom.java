package dev.gamut.commands.release;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HashMap;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/// Reduces the CycloneDX document that Maven writes for a build to the files of one release.
///
/// Maven lists the jars of all platforms, with the checksums of the published files. The result
/// lists exactly the shipped jars and native libraries, each with its path and its own checksum.
final class Sbom {
  private static final JsonMapper JSON = new JsonMapper();
  private static final Pattern CLASSIFIER = Pattern.compile("[?&]classifier=([^&]+)");
  private static final String RELEASE_REFERENCE = "gamut";

  private Sbom() {}

  static String render(
      String mavenBom, ReleasePlatform platform, List<Path> jars, List<Path> natives)
      throws IOException {
    ObjectNode bom = (ObjectNode) JSON.readTree(mavenBom);
    ObjectNode metadata = bom.withObjectProperty("metadata");
    ObjectNode commands = metadata.withObjectProperty("component");
    Map<String, ObjectNode> byJar = new HashMap<>();
    byJar.put(jarName(commands), commands);
    bom.path("components").forEach(each -> byJar.put(jarName(each), (ObjectNode) each));

    ArrayNode components = bom.putArray("components");
    Set<String> shipped = new HashSet<>();
    for (Path jar : jars) {
      ObjectNode component = byJar.get(jar.getFileName().toString());
      if (component == null) {
        throw new IOException("Maven's SBOM has no component for " + jar.getFileName());
      }
      components.add(describe(component, "lib/", jar));
      shipped.add(component.path("bom-ref").asString());
    }
    for (Path library : natives) {
      String name = library.getFileName().toString();
      describe(components.addObject().put("type", "file").put("name", name), "native/", library);
    }

    ArrayNode dependencies = bom.withArrayProperty("dependencies");
    dependencies.removeIf(each -> !shipped.contains(each.path("ref").asString()));
    for (JsonNode each : dependencies) {
      each.withArrayProperty("dependsOn").removeIf(other -> !shipped.contains(other.asString()));
    }
    ObjectNode root = dependencies.addObject().put("ref", RELEASE_REFERENCE);
    root.putArray("dependsOn").add(commands.path("bom-ref"));
    metadata.set("component", release(commands, platform));
    byte[] identity = components.toString().getBytes(StandardCharsets.UTF_8);
    bom.put("serialNumber", "urn:uuid:" + UUID.nameUUIDFromBytes(identity));
    return bom.toPrettyString() + "\n";
  }

  private static ObjectNode release(ObjectNode commands, ReleasePlatform platform) {
    ObjectNode release = JSON.createObjectNode();
    release.put("type", "application").put("bom-ref", RELEASE_REFERENCE).put("name", "gamut");
    release.set("version", commands.path("version"));
    release.set("licenses", commands.path("licenses"));
    return addProperty(release, "gamut:platform", platform.label());
  }

  private static String jarName(JsonNode component) {
    Matcher classifier = CLASSIFIER.matcher(component.path("purl").asString());
    return component.path("name").asString()
        + "-"
        + component.path("version").asString()
        + (classifier.find() ? "-" + classifier.group(1) : "")
        + ".jar";
  }

  private static ObjectNode describe(ObjectNode component, String directory, Path file)
      throws IOException {
    component.putArray("hashes").addObject().put("alg", "SHA-256").put("content", sha256(file));
    return addProperty(component, "gamut:path", directory + file.getFileName());
  }

  private static ObjectNode addProperty(ObjectNode component, String name, String value) {
    component.withArrayProperty("properties").addObject().put("name", name).put("value", value);
    return component;
  }

  private static String sha256(Path file) throws IOException {
    try {
      MessageDigest digest = MessageDigest.getInstance("SHA-256");
      return HexFormat.of().formatHex(digest.digest(Files.readAllBytes(file)));
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("every JDK provides SHA-256", e);
    }
  }
}
