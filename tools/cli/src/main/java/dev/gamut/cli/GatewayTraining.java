package dev.gamut.cli;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.Socket;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntFunction;

/// Generates load on a node's HTTP, gRPC and Redis ports for [NodeTraining], from one thread.
///
/// Each method sends at least one round of requests, and returns how many succeeded.
final class GatewayTraining {
  private static final int CONNECTIONS = 16;
  private static final int KEYS = 1_000;
  private static final int READ_MILLIS_MAX = 20_000;
  private static final String DOCUMENT = "{\"n\":1,\"text\":\"" + "x".repeat(100) + "\"}";
  private static final String LENGTH = "content-length: ";

  private GatewayTraining() {}

  private interface Round {
    int run(int number) throws IOException;
  }

  private interface ResponseReader {
    boolean readsSuccess(BufferedReader in) throws IOException;
  }

  static long grpc(int port, String table, Duration time) throws IOException {
    try (Socket socket = connect(port)) {
      return repeat(time, new GrpcTraining(socket, table)::round);
    }
  }

  static long http(int port, String table, Duration time) throws IOException {
    IntFunction<String> request =
        i -> {
          String path = "/v1/tables/" + table + "/items/item" + i / 3 % KEYS;
          return i % 3 == 0 ? http("PUT", path, DOCUMENT) : http("GET", path, "");
        };
    return exchange(port, time, request, GatewayTraining::readHttp);
  }

  /// Sends transactions that write three items each.
  static long transactions(int port, String table, Duration time) throws IOException {
    IntFunction<String> request =
        i -> {
          List<String> items = new ArrayList<>();
          for (String prefix : List.of("a", "b", "c")) {
            String key = prefix + i % KEYS;
            items.add(
                "{\"table\":\""
                    + table
                    + "\",\"key\":\""
                    + key
                    + "\",\"document\":"
                    + DOCUMENT
                    + "}");
          }
          return http("POST", "/v1/transactions", "{\"items\":[" + String.join(",", items) + "]}");
        };
    return exchange(port, time, request, GatewayTraining::readHttp);
  }

  static long redis(int port, Duration time) throws IOException {
    IntFunction<String> request =
        i -> {
          String key = "key" + i / 5 % KEYS;
          return switch (i % 5) {
            case 0 -> redis("SET", key, DOCUMENT);
            case 1 -> redis("INCR", "counter:" + key);
            default -> redis("GET", key);
          };
        };
    return exchange(port, time, request, GatewayTraining::readRedis);
  }

  private static String http(String method, String path, String body) {
    String type = body.isEmpty() ? "" : "content-type: application/json\r\n";
    String headers = "host: localhost\r\n" + type + LENGTH + body.length() + "\r\n";
    return method + " " + path + " HTTP/1.1\r\n" + headers + "\r\n" + body;
  }

  private static String redis(String... words) {
    StringBuilder command = new StringBuilder("*" + words.length + "\r\n");
    for (String word : words) {
      command.append('$').append(word.length()).append("\r\n").append(word).append("\r\n");
    }
    return command.toString();
  }

  private static boolean readHttp(BufferedReader in) throws IOException {
    boolean isOk = line(in).startsWith("HTTP/1.1 200");
    long length = 0;
    for (String header = line(in); !header.isEmpty(); header = line(in)) {
      if (header.startsWith(LENGTH)) {
        length = Long.parseLong(header.substring(LENGTH.length()));
      }
    }
    return in.skip(length) == length && isOk;
  }

  private static boolean readRedis(BufferedReader in) throws IOException {
    String reply = line(in);
    if (reply.startsWith("$") && !reply.equals("$-1")) {
      var _ = line(in);
    }
    return !reply.startsWith("-");
  }

  private static String line(BufferedReader in) throws IOException {
    String line = in.readLine();
    if (line == null) {
      throw new IOException("the node closed the connection");
    }
    return line;
  }

  /// In each round, sends one request on every connection and then reads the responses.
  private static long exchange(
      int port, Duration time, IntFunction<String> request, ResponseReader response)
      throws IOException {
    List<Socket> sockets = new ArrayList<>();
    List<BufferedReader> readers = new ArrayList<>();
    try {
      for (int i = 0; i < CONNECTIONS; i++) {
        sockets.add(connect(port));
        readers.add(
            new BufferedReader(
                new InputStreamReader(sockets.getLast().getInputStream(), ISO_8859_1)));
      }
      return repeat(
          time,
          number -> {
            for (int i = 0; i < CONNECTIONS; i++) {
              byte[] bytes = request.apply(number * CONNECTIONS + i).getBytes(ISO_8859_1);
              sockets.get(i).getOutputStream().write(bytes);
            }
            int succeeded = 0;
            for (BufferedReader reader : readers) {
              succeeded += response.readsSuccess(reader) ? 1 : 0;
            }
            return succeeded;
          });
    } finally {
      for (Socket socket : sockets) {
        socket.close();
      }
    }
  }

  /// The time starts after the first round, which loads classes.
  private static long repeat(Duration time, Round round) throws IOException {
    long succeeded = round.run(0);
    long endNanos = System.nanoTime() + time.toNanos();
    for (int number = 1; System.nanoTime() - endNanos < 0; number++) {
      succeeded += round.run(number);
    }
    return succeeded;
  }

  private static Socket connect(int port) throws IOException {
    Socket socket = new Socket(InetAddress.getLoopbackAddress(), port);
    socket.setTcpNoDelay(true);
    socket.setSoTimeout(READ_MILLIS_MAX);
    return socket;
  }
}
