package dev.gamut.commands.faults.client;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.gamut.base.Invariant;
import dev.gamut.commands.faults.client.FaultTestResponse.Outcome;
import java.io.BufferedInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.net.ConnectException;
import java.net.Socket;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import javax.net.SocketFactory;
import org.jspecify.annotations.Nullable;

/// The Redis protocol (RESP2), with a connection for each command. A transaction is a Lua script,
/// and is limited to one table and to [FaultTestWrite.Add] and [FaultTestWrite.Put].
final class RedisApi implements FaultTestApi {
  /// The protocol has no operation ids, so the script stores its result under `KEYS[1]` and returns
  /// that to a retry, as Redis applications do. Step `i` has `KEYS[i + 1]`, and its command and
  /// argument in `ARGV[2i - 1]` and `ARGV[2i]`.
  private static final String TRANSACTION =
      """
      local result = redis.call('GET', KEYS[1])
      if result then return result end
      result = 'applied'
      for i = 1, #KEYS - 1 do
        if ARGV[2 * i - 1] == 'INCRBY'
            and tonumber(redis.call('GET', KEYS[i + 1])) + tonumber(ARGV[2 * i]) < 0 then
          result = 'rejected'
        end
      end
      if result == 'applied' then
        for i = 1, #KEYS - 1 do redis.call(ARGV[2 * i - 1], KEYS[i + 1], ARGV[2 * i]) end
      end
      redis.call('SET', KEYS[1], result)
      return result
      """;

  private final Supplier<NodeClientPorts> nodes;
  private final List<String> databases;
  private final @Nullable FaultTestCredentials login;
  private final Duration timeout;

  /// @param nodes chooses the node for each attempt
  /// @param databases the tables that `SELECT` chooses from
  RedisApi(
      Supplier<NodeClientPorts> nodes,
      List<String> databases,
      @Nullable FaultTestCredentials login,
      Duration timeout) {
    this.timeout = timeout;
    this.nodes = nodes;
    this.login = login;
    this.databases = databases;
  }

  @Override
  public String name() {
    return "redis";
  }

  @Override
  public FaultTestResponse write(Request request) {
    FaultTestWrite.Put put = request.plainPut();
    if (put != null) {
      return send(put.table(), List.of("SET", put.key(), put.text()));
    }
    List<FaultTestWrite> steps = request.steps();
    String table = steps.getFirst().table();
    List<String> command = new ArrayList<>(List.of("EVAL", TRANSACTION));
    command.add(Integer.toString(steps.size() + 1));
    command.add("result-" + request.operationId());
    steps.forEach(step -> command.add(step.key()));
    for (FaultTestWrite step : steps) {
      Invariant.require(step.table().equals(table), "a script uses one table: %s", steps);
      command.addAll(
          switch (step) {
            case FaultTestWrite.Add add -> List.of("INCRBY", Long.toString(add.amount()));
            case FaultTestWrite.Put text -> List.of("SET", text.text());
            case FaultTestWrite.Append _ ->
                throw new IllegalArgumentException("Redis cannot " + step);
          });
    }
    FaultTestResponse response = send(table, command);
    return response.equals(FaultTestResponse.found("rejected"))
        ? FaultTestResponse.rejected("condition_not_met", "a number would be negative")
        : response;
  }

  @Override
  public boolean isIdempotent(Request request) {
    return request.plainPut() == null;
  }

  @Override
  public FaultTestResponse read(String table, String key) {
    return send(table, List.of("GET", key));
  }

  FaultTestResponse send(String table, List<String> command) {
    List<List<String>> commands = new ArrayList<>();
    if (login != null) {
      commands.add(List.of("AUTH", login.token()));
    }
    commands.add(List.of("SELECT", Integer.toString(databases.indexOf(table))));
    commands.add(command);
    NodeClientPorts node = nodes.get();
    SocketFactory sockets =
        login == null ? SocketFactory.getDefault() : login.tls().getSocketFactory();
    try (Socket socket = sockets.createSocket(node.host(), node.redisPort())) {
      socket.setSoTimeout((int) timeout.toMillis());
      InputStream in = new BufferedInputStream(socket.getInputStream());
      FaultTestResponse response = FaultTestResponse.OK;
      for (int i = 0; i < commands.size() && response.isAcknowledged(); i++) {
        socket.getOutputStream().write(encode(commands.get(i)).getBytes(UTF_8));
        response = decode(in);
      }
      return response;
    } catch (ConnectException e) {
      return FaultTestResponse.rejected("unavailable", e.toString());
    } catch (IOException e) {
      return FaultTestResponse.unknown(e.toString());
    }
  }

  private static String encode(List<String> command) {
    StringBuilder out = new StringBuilder("*" + command.size() + "\r\n");
    for (String word : command) {
      out.append('$').append(word.getBytes(UTF_8).length).append("\r\n");
      out.append(word).append("\r\n");
    }
    return out.toString();
  }

  /// The workloads store no line breaks, so a bulk string is a single line.
  private static FaultTestResponse decode(InputStream in) throws IOException {
    String line = line(in);
    if (line.startsWith("-TRYAGAIN")) {
      return FaultTestResponse.rejected("unavailable", line);
    }
    if (line.startsWith("-UNKNOWN")) {
      return FaultTestResponse.unknown(line);
    }
    if (line.equals("*-1")) {
      return FaultTestResponse.found(null);
    }
    if (line.startsWith(":")) {
      return FaultTestResponse.found(line.substring(1));
    }
    if (line.startsWith("$")) {
      return FaultTestResponse.found(line.equals("$-1") ? null : line(in));
    }
    return line.startsWith("+")
        ? FaultTestResponse.OK
        : new FaultTestResponse(Outcome.UNKNOWN, "error", line);
  }

  private static String line(InputStream in) throws IOException {
    StringBuilder line = new StringBuilder();
    for (int next = in.read(); next != '\n'; next = in.read()) {
      if (next < 0) {
        throw new EOFException("the node closed the connection");
      }
      line.append((char) next);
    }
    return line.toString().stripTrailing();
  }
}
