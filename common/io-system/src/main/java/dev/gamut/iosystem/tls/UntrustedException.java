package dev.gamut.iosystem.tls;

import java.io.Serial;
import java.security.cert.CertificateException;

/// The refusal of a certificate, in words for whoever has to put it right.
public final class UntrustedException extends CertificateException {
  @Serial private static final long serialVersionUID = 1;

  UntrustedException(String message, Throwable cause) {
    super(message, cause);
  }
}
