package dev.gamut.cli.diagnosis;

import dev.gamut.cli.CommandException;
import dev.gamut.model.Refusal;
import java.io.IOException;
import java.io.InputStream;
import java.net.ConnectException;
import java.net.HttpURLConnection;
import java.net.SocketTimeoutException;
import java.net.URI;
import java.net.UnknownHostException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// What is at the addresses that a command was given, when no node answered there as one does.
final class AddressProbe {
  private static final int TIMEOUT_MILLIS = 1000;
  private static final int ANSWER_SIZE_MAX = 1 << 20;

  private AddressProbe() {}

  /// @param failure what the client said, which knows why a node has refused it
  static CommandException explain(List<String> addresses, CommandException failure) {
    if (failure.refusal() != Refusal.UNAVAILABLE) {
      return failure;
    }
    requireAccepted(addresses, failure.text());
    List<String> found = new ArrayList<>();
    for (String address : addresses) {
      found.add(look(address));
    }
    return CommandException.unavailable(
        "cannot reach any node: " + String.join("; ", found),
        "Check that a node is running and that --server is the HOST:PORT of its native port (7400"
            + " for the first node of a local cluster).");
  }

  /// A node that refuses this client says why, and so does a client that refuses a node.
  ///
  /// @param said by the client
  static void requireAccepted(List<String> addresses, String said) {
    for (String address : addresses) {
      Matcher refusal =
          Pattern.compile(
                  Pattern.quote(address)
                      + ": (refused: .*|.*(certificate|encrypted).*); check the addresses")
              .matcher(said);
      if (refusal.find()) {
        throw CommandException.unavailable(address + ": " + refusal.group(1), "");
      }
    }
  }

  /// Asks as one asks a node's HTTP port, because that is the port that people mix up with the
  /// right one.
  private static String look(String address) {
    try {
      URI uri = URI.create("http://" + address + "/v1/status");
      HttpURLConnection connection = (HttpURLConnection) uri.toURL().openConnection();
      connection.setConnectTimeout(TIMEOUT_MILLIS);
      connection.setReadTimeout(TIMEOUT_MILLIS);
      try {
        return switch (connection.getResponseCode()) {
          case HttpURLConnection.HTTP_OK -> httpPort(address, connection.getInputStream());
          // No HTTP, as on a node's native port.
          case -1 ->
              address
                  + " responds, but has no cluster information: the node is busy or waiting for"
                  + " other nodes; see its log";
          default -> address + " is an HTTP server, not a node's native port";
        };
      } finally {
        connection.disconnect();
      }
    } catch (UnknownHostException _) {
      return "unknown host " + address.substring(0, address.lastIndexOf(':'));
    } catch (ConnectException _) {
      return "connection refused at " + address;
    } catch (SocketTimeoutException _) {
      return address + " did not respond in time";
    } catch (IOException | IllegalArgumentException _) {
      return address + " did not respond like a Gamut node";
    }
  }

  private static String httpPort(String address, InputStream in) throws IOException {
    String port = address.substring(address.lastIndexOf(':'));
    String status = new String(in.readNBytes(ANSWER_SIZE_MAX), StandardCharsets.UTF_8);
    Matcher node =
        Pattern.compile("\"address\":\"([^\"]+)\",\"httpAddress\":\"[^\"]*" + port + "\"")
            .matcher(status);
    return address
        + " is a node's HTTP port"
        + (node.find() ? "; its native port is " + node.group(1) : "");
  }
}
