package dev.gamut.model;

import dev.gamut.base.Bytes;
import dev.gamut.base.Invariant;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// One thing that the creator of a table chooses: every interface reads, explains and shows it by
/// this. [TableOptions] has them all.
///
/// @param name as JSON has it: `readQuorum`, which is `--read-quorum` on the command line
/// @param values what can be said, in short: `hash|range`, or a letter that stands for a number
/// @param usual what it is when nothing is said
/// @param help one sentence
/// @param only the strategies whose tables have it; none for all
/// @param isAlterable whether it can be changed while the table is in use
/// @param getter what a table has; null when that is as usual, or left open
/// @param setter gives it to a table, which checks its limits
public record TableOption<T>(
    String name,
    ValueType<T> type,
    String values,
    String usual,
    String help,
    List<StrategyKind> only,
    boolean isAlterable,
    Function<TableSpec, @Nullable T> getter,
    BiFunction<TableSpec, T, TableSpec> setter) {

  /// The standard words whose stored form differs. Catalogs, backups and JSON output contain the
  /// stored form, and input accepts both.
  private static final Map<String, String> STORED_WORDS =
      Map.of("reject", "refuse", "continue", "go-on");

  /// One that tables can change at any time. It is stored by its name.
  TableOption(
      String name,
      ValueType<T> type,
      String values,
      String usual,
      String help,
      List<StrategyKind> only) {
    this(
        name,
        type,
        values,
        usual,
        help,
        only,
        true,
        spec -> {
          String text = spec.settings().more().get(name);
          return text == null ? null : type.parser().apply(text);
        },
        (spec, value) -> {
          boolean isUsual = value.equals(type.parser().apply(usual));
          return spec.with(spec.settings().with(name, isUsual ? "" : text(value)));
        });
  }

  /// How a value is written.
  ///
  /// @param json the type in JSON
  /// @param max of a number, which is 1 or more
  /// @param parser reads what people and programs say
  public record ValueType<T>(String json, int max, Function<Object, T> parser) {
    private static final Pattern NUMBER = Pattern.compile("-?[0-9]{1,18}");
    private static final Pattern SIZE = Pattern.compile("([0-9]{1,9}) *([KM])iB");

    static final ValueType<String> TEXT = new ValueType<>("string", 0, String::valueOf);
    static final ValueType<Boolean> SWITCH = new ValueType<>("boolean", 0, ValueType::isOn);
    static final ValueType<Duration> TIME =
        new ValueType<>("string", 0, said -> TimeToLive.parse(String.valueOf(said)));
    static final ValueType<List<Bytes>> KEYS = new ValueType<>("array", 0, ValueType::keys);

    /// Text that something else reads, too.
    static ValueType<String> text(Function<String, ?> reader) {
      return new ValueType<>(
          "string",
          0,
          said -> {
            String text = String.valueOf(said);
            Invariant.requireGiven(reader.apply(text), "value");
            return text;
          });
    }

    /// Bytes, or text such as 64KiB and 1MiB.
    static ValueType<Integer> size(int max) {
      return new ValueType<>("integer", max, said -> count(bytes(String.valueOf(said)), max));
    }

    private static String bytes(String size) {
      Matcher unit = SIZE.matcher(size.strip());
      if (!unit.matches()) {
        return size;
      }
      return "" + (Long.parseLong(unit.group(1)) << (unit.group(2).equals("K") ? 10 : 20));
    }

    static ValueType<Integer> count(int max) {
      return new ValueType<>("integer", max, said -> count(said, max));
    }

    public boolean isCount() {
      return json.equals("integer");
    }

    private static boolean isOn(Object said) {
      String text = String.valueOf(said);
      Invariant.require(
          List.of("true", "false").contains(text), "'%s' is neither true nor false", text);
      return text.equals("true");
    }

    private static int count(Object said, int max) {
      String text = String.valueOf(said).strip();
      Invariant.require(NUMBER.matcher(text).matches(), "'%s' is not a whole number", text);
      long count = Long.parseLong(text);
      Invariant.require(
          count >= 1 && count <= max, "%d is out of range: expected 1 to %d", count, max);
      return (int) count;
    }

    /// A list, or text with commas between the keys.
    private static List<Bytes> keys(Object said) {
      return said instanceof List<?> list
          ? list.stream()
              .map(key -> key instanceof Bytes bytes ? bytes : Bytes.utf8(String.valueOf(key)))
              .toList()
          : Arrays.stream(String.valueOf(said).split(",", -1)).map(Bytes::utf8).toList();
    }
  }

  /// What people read of it: whose it is, what it does, and what a new table has when nothing is
  /// said.
  public String explanation(boolean isNew) {
    String usually = usual.isEmpty() || !isNew ? "" : " Default: " + usual + ".";
    if (only.isEmpty()) {
      return help + usually;
    }
    String strategy = strategies();
    return strategy.substring(0, 1).toUpperCase(Locale.ROOT)
        + strategy.substring(1)
        + ": "
        + help.substring(0, 1).toLowerCase(Locale.ROOT)
        + help.substring(1)
        + usually;
  }

  /// As people read it: `read quorum`.
  public String words() {
    return words(name);
  }

  /// The same for an option that perhaps only later releases know.
  public static String words(String name) {
    return name.replaceAll("([A-Z])", " $1").toLowerCase(Locale.ROOT);
  }

  /// On the command line: `--read-quorum`.
  public String flag() {
    return "--" + words().replace(' ', '-');
  }

  /// The name of what is shown: a time is a number of milliseconds there.
  public String shownName() {
    return type.equals(ValueType.TIME) ? name + "Millis" : name;
  }

  /// Reads what people and programs say.
  ///
  /// @throws IllegalArgumentException for what it cannot be, with what it can
  public T parse(Object said) {
    List<String> words = List.of(values.split("\\|"));
    Object word = said instanceof String text && words.size() > 1 ? storedWord(text.strip()) : said;
    try {
      Invariant.require(
          words.size() < 2 || words.contains(standardWord(word.toString())),
          "'%s' is not one of %s",
          said,
          String.join(", ", words));
      return type.parser().apply(word);
    } catch (IllegalArgumentException e) {
      throw new IllegalArgumentException(words() + ": " + e.getMessage(), e);
    }
  }

  /// Returns the form in which a word of [#values] is stored and appears in JSON output.
  public static String storedWord(String word) {
    return STORED_WORDS.getOrDefault(word, word);
  }

  /// Returns the word of [#values] for its stored form. Any other word is returned unchanged.
  public static String standardWord(String word) {
    return STORED_WORDS.keySet().stream()
        .filter(standard -> storedWord(standard).equals(word))
        .findFirst()
        .orElse(word);
  }

  /// Returns a value of this option as messages show it.
  public String display(Object value) {
    return values.contains("|") ? standardWord(value.toString()) : value.toString();
  }

  /// What a table has; null when that is as usual, or left open.
  public @Nullable T of(TableSpec spec) {
    return isFor(spec) ? getter.apply(spec) : null;
  }

  /// Whether there is a value for the usual, which makes a table so again.
  boolean canBeTakenBack() {
    try {
      return !usual.isEmpty() && parse(usual) != null;
    } catch (IllegalArgumentException e) {
      return false;
    }
  }

  private boolean isFor(TableSpec spec) {
    return isFor(spec.strategy());
  }

  /// Whether tables of a strategy have it.
  boolean isFor(StrategyKind strategy) {
    return only.isEmpty() || only.contains(strategy);
  }

  private String strategies() {
    return String.join(" and ", only.stream().map(StrategyKind::label).toList());
  }

  /// In JSON.
  static Object shown(Object value) {
    return value instanceof Duration time ? (Object) time.toMillis() : value;
  }

  /// What [#parse] reads as this value.
  static String text(Object value) {
    return switch (value) {
      case Duration time -> TimeToLive.exact(time.toMillis());
      case List<?> list -> String.join(",", list.stream().map(String::valueOf).toList());
      default -> value.toString();
    };
  }

  /// The same table with what was said.
  ///
  /// @throws IllegalArgumentException when it cannot have it, with the reason
  public TableSpec set(TableSpec spec, Object said) {
    Invariant.require(
        isFor(spec),
        "%s applies only to %s tables, not to %s tables: omit it, or change the strategy",
        words(),
        strategies(),
        spec.strategy().label());
    return setter.apply(spec, parse(said));
  }
}
