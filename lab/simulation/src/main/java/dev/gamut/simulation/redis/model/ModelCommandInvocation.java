package dev.gamut.simulation.redis.model;

import java.util.Collection;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// One command in the model: its words, and access to the keys that they name. Positions count from
/// the command's name. Options are found by name, because no generated value equals one.
///
/// @param actual the reply of the service; null if it was lost
record ModelCommandInvocation(ModelDatabase db, List<String> words, @Nullable Object actual) {
  /// An error reply. It must be thrown before anything is changed.
  static final class Rejected extends RuntimeException {
    private static final long serialVersionUID = 1;

    Rejected(String code) {
      super(code, null, false, false);
    }
  }

  void require(boolean condition) {
    if (!condition) {
      throw new Rejected("ERR");
    }
  }

  /// Returns the actual reply, for a command whose effect the service chooses.
  Object observe() {
    if (actual == null) {
      db.isUndetermined = true;
      throw new Rejected("UNKNOWN");
    }
    return actual;
  }

  String name() {
    return word(0);
  }

  boolean nameHas(String part) {
    return name().contains(part);
  }

  int size() {
    return words.size();
  }

  String word(int at) {
    return words.get(at);
  }

  long number(int at) {
    return Long.parseLong(word(at));
  }

  List<String> from(int at) {
    return words.subList(at, size());
  }

  /// Returns the words that follow their count.
  List<String> counted(int at) {
    return words.subList(at + 1, at + 1 + (int) number(at));
  }

  boolean has(String option) {
    return after(option) > 1;
  }

  int after(String option) {
    return words.lastIndexOf(option) + 1;
  }

  long option(String name, long otherwise) {
    return has(name) ? number(after(name)) : otherwise;
  }

  /// Returns an option for which 0 means no limit.
  long maximum(String name) {
    return option(name, 0) == 0 ? Integer.MAX_VALUE : option(name, 0);
  }

  /// Applies `LIMIT offset count`.
  List<String> limited(List<String> all) {
    long count = has("limit") ? number(after("limit") + 1) : -1;
    return all.stream().skip(option("limit", 0)).limit(count < 0 ? all.size() : count).toList();
  }

  /// Selects by two inclusive indexes, which count from the end if they are negative.
  List<String> slice(List<String> all, int at) {
    long first = index(at, all.size());
    long last = index(at + 1, all.size());
    return IntStream.range(0, all.size())
        .filter(i -> i >= first && i <= last)
        .mapToObj(all::get)
        .toList();
  }

  long index(int at, int length) {
    return number(at) < 0 ? number(at) + length : number(at);
  }

  /// Applies the pattern of `MATCH` or `KEYS`.
  List<String> matching(Collection<String> all) {
    String glob = has("match") || name().equals("keys") ? word(Math.max(1, after("match"))) : "*";
    Pattern pattern = Pattern.compile(glob.replace("?", ".").replace("*", ".*"), Pattern.DOTALL);
    return all.stream().filter(pattern.asMatchPredicate()).toList();
  }

  @Nullable ModelValue find(String key) {
    return db.values.get(key);
  }

  @Nullable ModelValue find(String key, String type) {
    ModelValue value = find(key);
    if (value != null && !value.type.equals(type)) {
      throw new Rejected("WRONGTYPE");
    }
    return value;
  }

  boolean exists(String key) {
    return find(key) != null;
  }

  String typeOf(String key) {
    ModelValue value = find(key);
    return value == null ? "none" : value.type;
  }

  /// Returns a value, which is created if it is missing. Empty collections are removed afterward.
  ModelValue open(String key, String type) {
    var _ = find(key, type);
    return db.values.computeIfAbsent(key, _ -> new ModelValue(type));
  }

  /// Like [#open], for a write that `WATCH` detects even if it changes nothing.
  ModelValue touch(String key, String type) {
    ModelValue value = open(key, type);
    db.touched.add(key);
    return value;
  }

  /// Replaces a key with an empty value that does not expire.
  ModelValue replace(String key, String type) {
    delete(key);
    return open(key, type);
  }

  void delete(String key) {
    ModelValue old = db.values.remove(key);
    if (old != null && !old.isEmptyCollection()) {
      db.touched.add(key);
    }
  }

  /// Returns a string, which is empty if the key is missing.
  String text(String key) {
    ModelValue value = find(key, "string");
    return value == null ? "" : value.text;
  }
}
