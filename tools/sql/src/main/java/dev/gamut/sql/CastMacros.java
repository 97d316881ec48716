package dev.gamut.sql;

import dev.gamut.schema.DecimalPrecision;
import dev.gamut.schema.SqlType;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;

/// The SQL macros that [ImplicitCasts] adds to queries.
///
/// Each exists in two forms. The overloaded one leaves values of an unexpected type unchanged. The
/// strict one casts any value, and also works in a correlated subquery, where DuckDB does not know
/// the type of an outer column when it selects an overload.
final class CastMacros {
  static final String PREFIX = "gamut_as_";
  static final String STRICT = "strict_";

  private static final String TEXT =
      "if(starts_with(x::varchar, '\"'), x::varchar ->> '$', x::varchar)";

  /// Keys are BLOBs, because BETWEEN does not accept structs. In the key of a number, the double
  /// orders values of any size, and the exact types break its ties. Other values follow as text.
  private static final List<String> HELPERS =
      List.of(
          "gamut_text(x) as " + TEXT,
          "gamut_is_number(t) as regexp_full_match(t, '" + DecimalPrecision.SYNTAX + "')",
          "gamut_key(x) as create_sort_key(x, 'asc nulls last')",
          "gamut_number(t) as if(gamut_is_number(t), gamut_key((0, try_cast(t as double),"
              + " try_cast(t as decimal(38, 18)), try_cast(t as hugeint))), null)",
          "gamut_value(t) as if(t is null, null, coalesce(gamut_number(t), gamut_key((1, t))))",
          // DuckDB's casts truncate to microseconds; TIMESTAMP_NS has no offset and ends in 2262.
          "gamut_nanoseconds(micros, t) as if(t is null, null, gamut_key((micros,"
              + " rpad(regexp_extract(t, '\\.\\d{6}(\\d+)', 1), 3, '0'))))");

  private static final Pattern CALL =
      Pattern.compile(PREFIX + "[a-z_]+\\(((?:\"[^\"]*\"|[^()\"]|\\([^()]*\\))*)\\)");

  private static final Pattern STORED_EXTREME =
      Pattern.compile("arg_(min|max)\\(([^(),]+), " + PREFIX + "[a-z_]+\\(\\2\\)\\)");

  private CastMacros() {}

  /// Returns the statements that create the macros.
  static List<String> definitions() {
    List<String> macros = new ArrayList<>(HELPERS);
    addTemporal(macros, "date", "x::date");
    addTemporal(macros, "time", "x::time");
    addTemporal(macros, "timestamp", "x::timestamp");
    addTemporal(macros, "instant", "x::timestamptz");
    addTemporal(macros, "utc", "timezone('UTC', x::timestamptz)");
    addTemporal(macros, "nano_timestamp", "gamut_nanoseconds(x::timestamp, x::varchar)");
    addTemporal(macros, "nano_instant", "gamut_nanoseconds(x::timestamptz, x::varchar)");
    add(macros, "text", "json", TEXT, "");
    add(macros, "number", "json", "gamut_number(gamut_text(x))", "");
    add(macros, "value", "json", "gamut_value(gamut_text(x))", "");
    return macros.stream().map(macro -> "create macro " + macro).toList();
  }

  /// Returns the statements that define the macro `numeric` for these numbers. If no type holds
  /// them exactly, it returns its argument, so that the query fails.
  static List<String> numeric(DecimalPrecision numbers) {
    SqlType.Scalar type = numbers.type(Integer.MAX_VALUE);
    // Fields are matched by name, so the argument can come from elsewhere, such as from a file.
    String cast =
        "case when not gamut_is_number(gamut_text(x)) then null"
            + " when regexp_matches(gamut_text(x), '\\.\\d{"
            + numbers.scale()
            + "}\\d*[1-9]\\d*$')"
            + " then error('"
            + LossyCasts.ROUNDS_JSON
            + "') else gamut_text(x) end::"
            + type.sql();
    List<String> macros = new ArrayList<>();
    add(macros, "numeric", "json", type.isDecimal() || numbers.fitsLong() ? cast : "x", "");
    return macros.stream().map(macro -> "create or replace macro " + macro).toList();
  }

  private static void addTemporal(List<String> macros, String name, String cast) {
    add(macros, name, "varchar", cast, ", (x json) as x");
  }

  private static void add(
      List<String> macros, String name, String type, String cast, String overloads) {
    macros.add(PREFIX + name + "(x " + type + ") as " + cast + overloads + ", (x) as x");
    macros.add(PREFIX + STRICT + name + "(x) as " + cast);
  }

  /// Returns the JSON of a syntax tree with the strict forms of its macros.
  static String makeStrict(String tree) {
    return tree.replaceAll("(\"function_name\":\"" + PREFIX + ")(" + STRICT + ")?", "$1" + STRICT);
  }

  /// Removes the macros from a generated column name or an error message.
  static String hide(String text) {
    return CALL.matcher(STORED_EXTREME.matcher(text).replaceAll("$1($2)")).replaceAll("$1");
  }
}
