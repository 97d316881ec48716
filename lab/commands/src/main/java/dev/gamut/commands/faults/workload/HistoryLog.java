package dev.gamut.commands.faults.workload;

import dev.gamut.base.Json;
import dev.gamut.base.JsonFields;
import dev.gamut.commands.faults.client.FaultTestResponse;
import dev.gamut.commands.faults.client.FaultTestResponse.Outcome;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Records a history in the JSON lines format of `gamut check`. Thread-safe.
final class HistoryLog {
  /// An operation that has begun.
  ///
  /// @param key null for a transaction
  record Call(int process, String client, String function, @Nullable String key) {}

  private final long beganNanos = System.nanoTime();
  private final List<String> lines = new ArrayList<>();
  private final Deque<Integer> idleProcesses = new ArrayDeque<>();
  private int processes;

  synchronized Call invoke(
      String client, String function, @Nullable String key, @Nullable Object value) {
    int process = idleProcesses.isEmpty() ? processes++ : idleProcesses.pop();
    Call call = new Call(process, client, function, key);
    add(call, "invoke", value);
    return call;
  }

  /// A process whose operation may still be applied is not used again.
  synchronized void complete(Call call, FaultTestResponse response, @Nullable Object value) {
    String type =
        switch (response.outcome()) {
          case ACKNOWLEDGED -> "ok";
          case REJECTED -> "fail";
          case UNKNOWN -> "info";
        };
    add(call, type, value);
    if (response.outcome() != Outcome.UNKNOWN) {
      idleProcesses.push(call.process());
    }
  }

  private void add(Call call, String type, @Nullable Object value) {
    Map<String, Object> event =
        JsonFields.of("process", call.process(), "type", type, "f", call.function());
    event.putAll(JsonFields.of("key", call.key() == null ? JsonFields.NONE : call.key()));
    event.putAll(JsonFields.of("value", value, "client", call.client()));
    event.put("time", System.nanoTime() - beganNanos);
    lines.add(Json.write(event));
  }

  synchronized Path save(Path file) throws IOException {
    return Files.write(file, lines);
  }
}
