package dev.gamut.server.config;

import dev.gamut.base.Text;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;

/// A setting of `gamut serve`, which is given as a flag or as an environment variable.
public enum ServeSetting {
  CONFIG(Type.PATH, ""),
  SEEDS(Type.LIST, ""),
  SINGLE_NODE(Type.BOOLEAN, ""),
  HOST(Type.TEXT, "nodes.host"),
  PORT(Type.INTEGER, "nodes.port"),
  HTTP_PORT(Type.INTEGER, "nodes.httpPort"),
  MOVED_FROM(Type.TEXT, ""),
  SITE(Type.TEXT, "nodes.site"),
  LISTEN(Type.TEXT, "listen"),
  DATA_DIRECTORY(Type.PATH, "dataDirectory"),
  MEMORY(Type.INTEGER, "memoryMebibytes"),
  LOOPS(Type.INTEGER, "loops"),
  TLS(Type.PATH, "tls.directory"),
  TLS_ACCEPT_PLAIN(Type.BOOLEAN, "tls.acceptPlain"),
  REDIS_PORT(Type.INTEGER, "redis.port"),
  REDIS_DATABASES(Type.LIST, "redis.databases"),
  ALLOWED_ORIGINS(Type.LIST, "allowedOrigins"),
  LOG_FILE(Type.PATH, "log.file"),
  LOG_FILE_SIZE(Type.INTEGER, "log.fileSizeMebibytes"),
  LOG_FILE_COUNT(Type.INTEGER, "log.fileCount"),
  LOG_FORMAT(Type.TEXT, "logFormat"),
  SHUTDOWN_DELAY(Type.TEXT, "shutdownDelay");

  enum Type {
    TEXT,
    PATH,
    INTEGER,
    BOOLEAN,
    LIST
  }

  private final Type type;
  private final String key;

  ServeSetting(Type type, String key) {
    this.type = type;
    this.key = key;
  }

  Type type() {
    return type;
  }

  /// Returns the key of `node.json` that this setting overrides; empty if there is none.
  String key() {
    return key;
  }

  public String flag() {
    return "--" + Text.asciiLowerCase(name()).replace('_', '-');
  }

  public String variable() {
    return "GAMUT_" + name();
  }

  /// Validates a value and returns its canonical form, in which paths are absolute.
  ///
  /// @param source the flag or variable, for errors
  String normalize(String source, String value) throws ConfigException {
    String text = type == Type.PATH ? value : value.strip();
    if (text.isEmpty() || text.chars().anyMatch(c -> Text.isControl((char) c))) {
      throw new ConfigException(source + " must not be empty or contain control characters");
    }
    return switch (type) {
      case TEXT -> this == HOST ? host(source, text) : text;
      case LIST -> list(source, text);
      case PATH -> path(source, text);
      case INTEGER -> integer(source, text);
      case BOOLEAN ->
          switch (Text.asciiLowerCase(text)) {
            case "true", "1", "yes" -> "true";
            case "false", "0", "no" -> "false";
            default -> throw invalid(source, text, "true or false");
          };
    };
  }

  private static String host(String source, String text) throws ConfigException {
    if (text.matches("0\\.0\\.0\\.0|\\[?::]?")) {
      throw invalid(source, text, "an address that clients can reach; use --listen for wildcards");
    }
    if (text.matches("([^:]*|\\[.*]):[0-9]*")) {
      throw invalid(source, text, "a host without a port; use --port");
    }
    return text;
  }

  /// Returns a host in the form in which discovery compares it: in lowercase, and an IPv6 address
  /// in brackets and without abbreviations.
  static String canonicalHost(String host) {
    if (host.contains(":")) {
      try {
        InetAddress literal = InetAddress.ofLiteral(host);
        String address = literal.getHostAddress();
        return literal instanceof Inet6Address ? "[" + address + "]" : address;
      } catch (IllegalArgumentException _) {
        return host;
      }
    }
    return Text.asciiLowerCase(host);
  }

  private static String list(String source, String text) throws ConfigException {
    List<String> elements =
        Arrays.stream(text.split("[,\\s]+")).filter(each -> !each.isEmpty()).toList();
    if (elements.isEmpty()) {
      throw invalid(source, text, "a comma-separated list");
    }
    return String.join(",", elements);
  }

  private static String path(String source, String text) throws ConfigException {
    try {
      return Path.of(text).toAbsolutePath().normalize().toString();
    } catch (InvalidPathException e) {
      throw new ConfigException(source + " is not a valid path: " + e.getMessage(), e);
    }
  }

  private String integer(String source, String text) throws ConfigException {
    if (!text.matches("[0-9]{1,9}")) {
      boolean isSize = this == MEMORY || this == LOG_FILE_SIZE;
      throw invalid(source, text, isSize ? "a number of MiB, without a unit" : "a number");
    }
    return text;
  }

  private static ConfigException invalid(String source, String value, String expected) {
    return new ConfigException(Text.format("%s is '%s', but must be %s", source, value, expected));
  }
}
