package dev.gamut.cli.user;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.io.Credentials;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class TokenFolderTest {
  @Test
  void aNewTokenReplacesTheCertificateOnlyIfItHasChanged(@TempDir Path own, @TempDir Path saved)
      throws IOException {
    Path copy = saved.resolve(Credentials.AUTHORITIES);
    Files.writeString(own.resolve(Credentials.AUTHORITIES), "first");
    save(own, saved);
    Path link = Files.createLink(saved.resolve("link"), copy);
    save(own, saved);
    assertTrue(Files.isSameFile(link, copy));

    Files.writeString(own.resolve(Credentials.AUTHORITIES), "second");
    save(own, saved);
    assertEquals("second", Files.readString(copy));
  }

  private static void save(Path own, Path saved) throws IOException {
    try (var folder =
        new TokenFolder(saved, TokenFolder.Token.random(), Credentials.in(own.toString()))) {
      folder.keep();
    }
  }
}
