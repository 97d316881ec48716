package dev.gamut.architecture;

import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.base.Release;
import java.io.IOException;
import java.nio.file.Files;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Nodes say which release they run: the one that the build makes.
final class ReleaseRules {
  @Test
  void nodesRunTheReleaseThatTheBuildMakes() throws IOException {
    String pom = Files.readString(Sources.ROOT.resolve("pom.xml"));
    assertTrue(
        pom.contains("<revision>" + Release.CURRENT + "</revision>"),
        "pom.xml has another <revision> than Release.CURRENT: " + Release.CURRENT);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "package.json",
        "clients/typescript/package.json",
        "clients/python/pyproject.toml"
      })
  void theClientPackagesHaveTheSameVersion(String file) throws IOException {
    String text = Files.readString(Sources.ROOT.resolve(file)).replace("\": ", " = ");
    assertTrue(text.contains("version = \"" + Release.CURRENT + "\""), file);
  }
}
