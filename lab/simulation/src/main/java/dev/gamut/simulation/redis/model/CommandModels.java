package dev.gamut.simulation.redis.model;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Function;

/// The [RedisCommandGrammar] from which each command is generated, and its effect on the model.
final class CommandModels {
  static final CommandModels ALL = new CommandModels();

  final List<Form> forms = new ArrayList<>();
  private final Map<String, Function<ModelCommandInvocation, Object>> bodies = new TreeMap<>();
  private String family = "";
  private boolean needsExecutor;

  /// One way to call a command.
  ///
  /// @param family the commands that work on the same keys
  record Form(
      String name,
      RedisCommandGrammar syntax,
      String family,
      boolean writes,
      boolean needsExecutor) {}

  private CommandModels() {
    addFamily("string", StringModel::addTo);
    addFamily("string", BitModel::addTo);
    addFamily("key", RedisKeyModel::addTo);
    addFamily("script", ScriptModel::addTo);
    addFamily("hash", HashModel::addTo);
    addFamily("set", SetModel::addTo);
    addFamily("zset", SortedSetModel::addTo);
    addFamily("zset", SortedSetRangeModel::addTo);
    needsExecutor = true;
    addFamily("zset", SortedSetModel::addBlockingTo);
    addFamily("key", RedisKeyModel::addListingTo);
    addFamily("list", ListModel::addTo);
    addFamily("list", SortModel::addTo);
    addFamily("stream", StreamModel::addTo);
    addFamily("stream", StreamGroupModel::addTo);
    addFamily("stream", StreamInfoModel::addTo);
  }

  private void addFamily(String name, Consumer<CommandModels> commands) {
    family = name;
    commands.accept(this);
  }

  /// Adds commands that only read.
  ///
  /// @param syntax forms separated by `;`, each starting with its names separated by `/`
  /// @param body returns the [RedisReplyMatcher] reply
  void read(String syntax, Function<ModelCommandInvocation, Object> body) {
    add(syntax, false, body);
  }

  void write(String syntax, Function<ModelCommandInvocation, Object> body) {
    add(syntax, true, body);
  }

  /// Adds writes that are generated more often, so that collections grow.
  void grow(String syntax, Function<ModelCommandInvocation, Object> body) {
    for (int i = 0; i < 4; i++) {
      write(syntax, body);
    }
  }

  private void add(String syntax, boolean writes, Function<ModelCommandInvocation, Object> body) {
    for (String form : syntax.split("; ", -1)) {
      String[] parts = (form + " ").split(" ", 2);
      for (String name : parts[0].split("/", -1)) {
        forms.add(
            new Form(name, RedisCommandGrammar.parse(parts[1]), family, writes, needsExecutor));
        bodies.put(name, body);
      }
    }
  }

  boolean writes(String name) {
    return forms.stream().anyMatch(it -> it.writes() && it.name().equals(name));
  }

  Object run(ModelCommandInvocation call) {
    return Objects.requireNonNull(bodies.get(call.name())).apply(call);
  }
}
