package dev.gamut.cli.user;

import dev.gamut.base.Bytes;
import dev.gamut.cli.CommandException;
import dev.gamut.io.Credentials;
import dev.gamut.model.User;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.SecureRandom;
import java.util.Base64;
import org.jspecify.annotations.Nullable;

/// A credentials folder for a user, which a program can be given as it is. The token is written
/// before the user gets it, so that it cannot be lost for want of a place, and takes its name only
/// after: the folder may have one that is still in use.
final class TokenFolder implements AutoCloseable {
  private final Path folder;
  private final Path authorities;
  private final Path draft;

  /// @param own those of whoever makes the user, from which the authorities are taken
  TokenFolder(Path folder, Token token, @Nullable Credentials own) throws IOException {
    if (own == null) {
      throw CommandException.usage(
          "--save needs a ca.crt to save, but this connection is not encrypted",
          "Omit --save to print only the token, or specify your own credentials with"
              + " --credentials.");
    }
    this.folder = folder;
    authorities = Path.of(own.folder(), Credentials.AUTHORITIES);
    draft = folder.resolve(".token.new");
    Files.createDirectories(folder);
    Files.deleteIfExists(draft);
    Files.createFile(
        draft, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")));
    Files.writeString(draft, token.text() + "\n");
  }

  /// The user has the token now.
  void keep() throws IOException {
    Path copy = folder.resolve(Credentials.AUTHORITIES);
    if (!Files.exists(copy) || Files.mismatch(authorities, copy) >= 0) {
      // Running clients read the directory at any time.
      Path next = folder.resolve("." + Credentials.AUTHORITIES + ".new");
      Files.copy(authorities, next, StandardCopyOption.REPLACE_EXISTING);
      Files.move(next, copy, StandardCopyOption.ATOMIC_MOVE);
    }
    Files.move(draft, folder.resolve(Credentials.TOKEN), StandardCopyOption.ATOMIC_MOVE);
  }

  @Override
  public void close() throws IOException {
    Files.deleteIfExists(draft);
  }

  /// What a user shows. Nobody can guess one, so the cluster needs to keep no more than its
  /// SHA-256.
  record Token(String text) {
    private static final String PREFIX = "gamut_";
    private static final int SIZE = 32;

    static Token random() {
      byte[] secret = new byte[SIZE];
      new SecureRandom().nextBytes(secret);
      return new Token(PREFIX + Base64.getUrlEncoder().withoutPadding().encodeToString(secret));
    }

    Bytes digest() {
      return User.digest(text);
    }
  }
}
