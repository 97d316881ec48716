package dev.gamut.server.config;

import java.nio.file.Path;

/// Encryption of a node's connections, whose callers are known by certificates and tokens.
///
/// @param folder with `ca.crt`, `tls.crt` and `tls.key`, see [dev.gamut.io.Credentials]
/// @param acceptPlain whether connections that are not encrypted are taken too, and callers that
///   show nothing may do everything: for the time in which a cluster and its clients change over
public record TlsConfig(Path folder, boolean acceptPlain) {}
