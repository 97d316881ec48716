package dev.gamut.kafka;

import dev.gamut.client.Gamut;
import dev.gamut.client.GamutException;
import dev.gamut.connector.ConnectionSettings;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.apache.kafka.common.config.AbstractConfig;
import org.apache.kafka.common.config.Config;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.config.ConfigDef.Importance;

/// The configuration that the source and the sink share.
class ConnectionConfig extends AbstractConfig {
  private static final String TOLERANCE = "errors.tolerance";
  private static final String ADDRESSES = "gamut.addresses";
  private static final String CREDENTIALS = "gamut.credentials";
  private static final String TOKEN = "gamut.token";
  private static final String SITE = "gamut.site";
  private static final String VALIDATE = "gamut.validate.connection";

  ConnectionConfig(ConfigDef definition, Map<String, String> properties) {
    super(definition, properties, false);
  }

  static ConfigDef connectionDefinition() {
    return new ConfigDef()
        .define(
            ADDRESSES,
            ConfigDef.Type.STRING,
            ConfigDef.NO_DEFAULT_VALUE,
            new ConfigDef.NonEmptyString(),
            Importance.HIGH,
            "The native ports of some nodes, as host:port, separated by commas.")
        .define(
            CREDENTIALS,
            ConfigDef.Type.STRING,
            "",
            Importance.HIGH,
            "A directory on each worker with ca.crt and token. Enables TLS.")
        .define(
            TOKEN,
            ConfigDef.Type.PASSWORD,
            "",
            Importance.MEDIUM,
            "A token that replaces the one in the credentials directory.")
        .define(
            SITE, ConfigDef.Type.STRING, "", Importance.LOW, "The site whose nodes are preferred.")
        .define(
            VALIDATE,
            ConfigDef.Type.BOOLEAN,
            true,
            Importance.LOW,
            "Whether validation contacts the cluster. Disable it to let a standalone worker start"
                + " during an outage.");
  }

  final boolean toleratesErrors() {
    return "all".equalsIgnoreCase(String.valueOf(originals().get(TOLERANCE)).strip());
  }

  final Gamut connect() {
    return settings().connect();
  }

  final boolean reloadsToken() {
    return settings().reloadsToken();
  }

  private ConnectionSettings settings() {
    return new ConnectionSettings(
        getString(ADDRESSES), getString(CREDENTIALS), getPassword(TOKEN).value(), getString(SITE));
  }

  /// Adds the problems that a check finds in the cluster to the errors of a valid configuration.
  static Config withClusterCheck(
      Config result, Map<String, String> properties, Function<Gamut, List<String>> check) {
    if (result.configValues().stream().anyMatch(value -> !value.errorMessages().isEmpty())) {
      return result;
    }
    ConnectionConfig config = new ConnectionConfig(connectionDefinition(), properties);
    if (config.getBoolean(VALIDATE)) {
      List<String> problems = new ArrayList<>();
      try (Gamut gamut = config.connect()) {
        problems.addAll(check.apply(gamut));
      } catch (GamutException.UnavailableException e) {
        problems.add(
            e.getMessage()
                + ". Check gamut.addresses (native ports, not HTTP ports) and gamut.credentials,"
                + " or set gamut.validate.connection=false to let the tasks wait for the cluster");
      } catch (GamutException | IllegalArgumentException | UncheckedIOException e) {
        problems.add(String.valueOf(e.getMessage()));
      }
      result.configValues().stream()
          .filter(value -> value.name().equals(ADDRESSES))
          .forEach(value -> problems.forEach(value::addErrorMessage));
    }
    return result;
  }
}
