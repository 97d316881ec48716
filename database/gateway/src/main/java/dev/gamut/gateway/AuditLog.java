package dev.gamut.gateway;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The logger of security events, such as sign-ins. The server selects it by its name.
public final class AuditLog {
  public static final Logger AUDIT_LOG = LoggerFactory.getLogger("audit");

  private AuditLog() {}
}
