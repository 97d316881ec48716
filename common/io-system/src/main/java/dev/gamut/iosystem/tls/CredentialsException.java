package dev.gamut.iosystem.tls;

import java.io.IOException;
import java.io.Serial;

/// A file or folder that cannot be used as credentials; the message names it, says what is wrong
/// with it, and what to do where that is not plain.
public final class CredentialsException extends IOException {
  @Serial private static final long serialVersionUID = 1;

  CredentialsException(String message) {
    super(message);
  }

  CredentialsException(String message, Throwable cause) {
    super(message, cause);
  }
}
