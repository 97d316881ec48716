package dev.gamut.sql;

import static java.util.Objects.requireNonNullElse;

import dev.gamut.schema.ColumnContentKind;
import dev.gamut.schema.SqlIdentifiers;
import dev.gamut.sql.SqlText.Token;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/// Adds the casts to a query that let it compute with values that are kept in their stored form.
///
/// ISO 8601 strings are VARCHAR, because a TIMESTAMP would lose their offset and format. Where the
/// query compares or sorts them, or passes them to a date function, they are cast. A field of mixed
/// types is JSON, which DuckDB orders as text. It is cast to text where the query compares it with
/// a string, and to a numeric key where the query sorts it or compares it with a number. Arithmetic
/// sees its numbers, and NULL for its other values.
///
/// The input is the syntax tree from `json_serialize_sql`, which is not bound: fields are matched
/// by name. Each cast is therefore a macro that leaves values of any other type unchanged, and the
/// caller runs the original query if the rewritten one fails.
final class ImplicitCasts {
  /// A string that DuckDB can cast. Any other, such as `2026-04`, is compared as text.
  private static final Pattern DATE_OR_TIME =
      Pattern.compile("(?is)\\s*(\\d+[-/ ]\\d+[-/ ]\\d+.*|\\d+:\\d+.*|-?infinity|epoch)");

  private static final Set<String> EXTREMES = words("min max");

  /// Functions that have no meaning for strings.
  private static final Set<String> DATE_FUNCTIONS =
      words(
          "age century date_add date_diff date_part date_sub date_trunc datediff datepart datesub"
              + " datetrunc day dayname dayofmonth dayofweek dayofyear days_in_month decade epoch"
              + " epoch_ms epoch_ns epoch_us era hour isodow isoyear julian last_day microsecond"
              + " millennium millisecond minute month monthname nanosecond quarter second strftime"
              + " time_bucket week weekday weekofyear year yearweek");

  /// Functions that compute with dates as they do with numbers.
  private static final Set<String> ARITHMETIC =
      words(
          "+ - add subtract min max least greatest avg mean median mad quantile quantile_cont"
              + " quantile_disc approx_quantile range generate_series isfinite isinf list_min"
              + " list_max");

  /// Functions that compute only with numbers.
  private static final Set<String> NUMERIC =
      words(
          "* / // % ** ^ @ abs acos asin atan atan2 cbrt ceil ceiling corr cos covar_pop covar_samp"
              + " degrees divide exp favg floor fsum geomean kahan_sum kurtosis ln log log10 log2"
              + " mod multiply pow power product radians regr_intercept regr_r2 regr_slope round"
              + " round_even sem sign sin skewness sqrt stddev stddev_pop stddev_samp sum sumkahan"
              + " tan trunc var_pop var_samp variance wavg weighted_avg");

  private static final Set<String> AVERAGES = words("avg mean median");

  private static final Set<String> COMPARED_ARITHMETIC = words("min max least greatest + -");

  /// Functions that return their first argument from the row that the second one selects.
  private static final Set<String> SELECTORS =
      words("arg_min arg_max argmin argmax min_by max_by arg_min_null arg_max_null");

  /// Functions that return one of their arguments.
  private static final Set<String> PASS_THROUGH =
      words(
          "lag lead first last first_value last_value nth_value any_value arbitrary nullif ifnull"
              + " if mode unnest");

  /// Functions that would see the quotes and escapes of a JSON string.
  private static final Set<String> STRING_FUNCTIONS =
      words(
          "~~ !~~ ~~* !~~* ~~~ ^@ || concat concat_ws contains ends_with instr left len length"
              + " like_escape lower lpad ltrim position prefix regexp_extract regexp_full_match"
              + " regexp_matches regexp_replace replace right rpad rtrim split_part starts_with"
              + " string_agg string_split strpos substr substring suffix trim upper");

  /// What an expression's value is used for.
  private enum Use {
    OUTPUT,
    COMPARISON,
    /// A comparison only with other values of the same expression, so that any key will do.
    ORDER,
    ARITHMETIC,
    NUMBER,
    DATE_FUNCTION,
    TEXT
  }

  private final Map<String, ColumnContentKind> fields;
  private boolean isChanged;

  private ImplicitCasts(Map<String, ColumnContentKind> fields) {
    this.fields = fields;
  }

  /// Adds the casts in place, and returns whether there are any.
  ///
  /// @param fields the content of the queried tables' fields at any depth, by folded name. The
  ///   query's aliases are added
  static boolean addTo(JsonNode tree, Map<String, ColumnContentKind> fields) {
    ImplicitCasts casts = new ImplicitCasts(fields);
    casts.collectAliases(tree);
    casts.visit(tree, Use.OUTPUT);
    return casts.isChanged;
  }

  /// Adds casts to a query that has no syntax tree, as `pivot` has none: only in calls of the form
  /// `sum(field)`.
  static String addTo(String query, Map<String, ColumnContentKind> fields) {
    StringBuilder cast = new StringBuilder(query);
    List<Token> tokens = SqlText.tokens(query);
    for (int i = tokens.size() - 2; i >= 2; i--) {
      Token field = tokens.get(i);
      String function = SqlIdentifiers.fold(tokens.get(i - 2).text());
      if (tokens.get(i - 1).is("(")
          && tokens.get(i + 1).is(")")
          && (NUMERIC.contains(function) || AVERAGES.contains(function))
          && isMixed(
              fields.getOrDefault(SqlIdentifiers.fold(field.text()), ColumnContentKind.PLAIN))) {
        cast.insert(field.end(), ")").insert(field.start(), CastMacros.PREFIX + "numeric(");
      }
    }
    return cast.toString();
  }

  private static boolean isMixed(ColumnContentKind content) {
    return content == ColumnContentKind.MIXED || content == ColumnContentKind.MIXED_FRACTIONS;
  }

  private static Set<String> words(String list) {
    return Set.of(list.split(" "));
  }

  /// Gives an alias the content of the field that it renames. Subqueries come first.
  private void collectAliases(JsonNode node) {
    node.forEach(this::collectAliases);
    for (JsonNode item : node.path("select_list")) {
      String alias = SqlIdentifiers.fold(item.path("alias").asString(""));
      ColumnContentKind content = contentOf(item);
      if (content != null && !alias.isEmpty()) {
        fields.merge(alias, content, ColumnContentKind::join);
      }
    }
  }

  /// Returns the content of the field whose values an expression yields, or null.
  private @Nullable ColumnContentKind contentOf(JsonNode expression) {
    if (is(expression, "COLUMN_REF")) {
      // In `attributes.weight`, the last name can be a key of a map or of a JSON value.
      ColumnContentKind content = null;
      for (JsonNode name : expression.path("column_names")) {
        ColumnContentKind parent = content != null && content.isJson() ? content : null;
        content = fields.getOrDefault(SqlIdentifiers.fold(name.asString("")), parent);
      }
      return content;
    }
    JsonNode arguments = expression.path("children");
    if (expression.path("type").asString("").equals("ARRAY_EXTRACT")) {
      // A member of a struct, or else an element of a list or map.
      String member = SqlIdentifiers.fold(arguments.at("/1/value/value").asString(""));
      return fields.containsKey(member) ? fields.get(member) : contentOf(arguments.path(0));
    }
    String function = functionOf(expression);
    boolean yieldsFirst =
        passesThrough(expression) || SELECTORS.contains(function) || EXTREMES.contains(function);
    return yieldsFirst && !arguments.isEmpty() ? contentOf(arguments.get(0)) : null;
  }

  private void visit(JsonNode node, Use use) {
    boolean isWhole =
        isField(node) || (use == Use.ORDER && (isJson(node) || isStoredExtreme(node, Use.OUTPUT)));
    String macro = isWhole ? macroFor(node, use) : null;
    if (macro != null) {
      visit(node, Use.OUTPUT);
      wrap((ObjectNode) node, macro);
    } else if (node.isArray()) {
      node.forEach(element -> visit(element, use));
    } else if (isStoredExtreme(node, use)) {
      // arg_max(x, cast(x)) returns the stored value.
      ArrayNode arguments = (ArrayNode) node.get("children");
      ObjectNode key = (ObjectNode) arguments.get(0).deepCopy();
      arguments.add(key);
      if (isKey(key)) {
        visit(key, Use.ARITHMETIC);
      }
      ((ObjectNode) node).put("function_name", "arg_" + functionOf(node));
      visitChildren(node, use);
    } else {
      OrderByRewriter.moveOutOfSetOperation(node, key -> macroFor(key, Use.ORDER) != null);
      visitChildren(node, use);
    }
  }

  private void visitChildren(JsonNode node, Use use) {
    String key = commonKey(node);
    // The uses depend on the children, so they are determined before any child is changed.
    Map<String, Use> uses = new LinkedHashMap<>();
    for (String name : node.propertyNames()) {
      uses.put(name, key == null ? useOf(node, name, use) : Use.OUTPUT);
    }
    uses.forEach(
        (name, childUse) -> {
          JsonNode child = node.get(name);
          if (name.equals("modifiers")) {
            child.forEach(modifier -> visitModifier(node, modifier));
          } else if (name.equals("children") && SELECTORS.contains(functionOf(node))) {
            for (int i = 0; i < child.size(); i++) {
              visit(child.get(i), i == 0 ? use : Use.ORDER);
            }
          } else {
            visit(child, childUse);
          }
        });
    if (key != null) {
      operandsOf(node).forEach(operand -> wrap((ObjectNode) operand, CastMacros.STRICT + key));
    }
  }

  private boolean isStoredExtreme(JsonNode node, Use use) {
    if (!EXTREMES.contains(functionOf(node)) || node.path("children").size() != 1) {
      return false;
    }
    ColumnContentKind content = requireNonNullElse(contentOf(node), ColumnContentKind.PLAIN);
    return content.isJson()
        ? !isComputed(use)
        : use == Use.OUTPUT && content.temporalType() != null;
  }

  private static boolean isComputed(Use use) {
    return use == Use.ARITHMETIC || use == Use.NUMBER;
  }

  /// Returns the macro that all operands of a comparison need, or null: a JSON field is compared
  /// with numbers by value, and timestamps are compared with each other to the nanosecond.
  private @Nullable String commonKey(JsonNode comparison) {
    boolean isJson = false;
    boolean areNumbers = true;
    boolean areTimestamps = true;
    ColumnContentKind all = ColumnContentKind.NULLS;
    for (JsonNode operand : operandsOf(comparison)) {
      ColumnContentKind content = requireNonNullElse(contentOf(operand), ColumnContentKind.PLAIN);
      JsonNode constant = operand.at("/value/value");
      isJson |= content.isJson();
      areNumbers &= content.isJson() || constant.isNumber() || constant.has("upper");
      content = constant.isString() ? ColumnContentKind.of(constant.asString()) : content;
      areTimestamps &= content.hasDate() && !isKey(operand);
      all = all.join(content);
    }
    if (isJson && areNumbers) {
      boolean isRange = comparison.path("type").asString().matches(".*(THAN|BETWEEN).*");
      // Two JSON fields are equal only if their text is.
      return all.isJson() ? (isRange ? "value" : null) : (isRange ? "number" : "value");
    }
    return areTimestamps && all.hasNanoseconds() ? orderKey(all) : null;
  }

  /// Returns the operands of a comparison, and none for any other node.
  private static List<JsonNode> operandsOf(JsonNode node) {
    if (!node.has("class") || !node.path("type").asString("").startsWith("COMPARE_")) {
      return List.of();
    }
    JsonNode parent = node.has("children") ? node.get("children") : node;
    return parent.valueStream().filter(child -> child.has("class")).toList();
  }

  private void visitModifier(JsonNode query, JsonNode modifier) {
    if (!query.has("select_list")) {
      return;
    }
    OrderByRewriter.expandAll(modifier, query.path("select_list"));
    for (JsonNode order : modifier.path("orders")) {
      JsonNode item =
          OrderByRewriter.selectedBy(order.path("expression"), query.path("select_list"));
      if (item != null && macroFor(item, Use.ORDER) == null) {
        continue;
      }
      if (item != null) {
        ((ObjectNode) order).set("expression", ((ObjectNode) item).deepCopy().put("alias", ""));
      }
      JsonNode key = order.path("expression");
      boolean isCastField = isField(key) && macroFor(key, Use.ORDER) != null;
      visit(key, Use.ORDER);
      // After GROUP BY ALL, DuckDB does not accept an expression over a grouping column.
      if (isCastField && query.path("aggregate_handling").asString("").equals("FORCE_AGGREGATES")) {
        call((ObjectNode) key, "any_value");
      }
    }
  }

  private Use useOf(JsonNode parent, String child, Use inherited) {
    return switch (child) {
      case "children", "left", "right", "input", "lower", "upper" -> operandUse(parent, inherited);
      case "case_checks", "then_expr", "else_expr", "node", "select_list" ->
          inherited == Use.ORDER ? Use.COMPARISON : inherited;
      case "subquery" -> isInSubquery(parent) ? Use.COMPARISON : inherited;
      // A window frame with an offset computes with its sort key.
      case "orders" ->
          parent.hasNonNull("start_expr") || parent.hasNonNull("end_expr")
              ? Use.COMPARISON
              : Use.ORDER;
      case "expression" -> parent.has("null_order") ? inherited : Use.OUTPUT;
      // DuckDB would cast a JSON number to a decimal by way of a double.
      case "child" ->
          parent.path("cast_type").path("id").asString("").equals("DECIMAL")
              ? Use.TEXT
              : isInSubquery(parent) ? Use.COMPARISON : Use.OUTPUT;
      default -> Use.OUTPUT;
    };
  }

  /// Returns whether a node is IN or ANY with a subquery whose values are of its operand's kind.
  private boolean isInSubquery(JsonNode node) {
    return node.path("subquery_type").asString("").equals("ANY")
        && macroFor(node.path("child"), Use.COMPARISON) != null
        && macroFor(node.at("/subquery/node/select_list/0"), Use.COMPARISON) != null;
  }

  private Use operandUse(JsonNode parent, Use outer) {
    String function = functionOf(parent);
    Use inherited = outer == Use.ORDER ? Use.COMPARISON : outer;
    if (!operandsOf(parent).isEmpty()) {
      return comparesWithText(operandsOf(parent)) ? Use.TEXT : Use.COMPARISON;
    }
    if (NUMERIC.contains(function)) {
      return Use.NUMBER;
    }
    // An instant must keep its type for the comparison: '12:00+02' as a TIMESTAMP is 12:00.
    if (inherited == Use.COMPARISON
        && COMPARED_ARITHMETIC.contains(function)
        && parent.path("children").valueStream().noneMatch(each -> isKey(each) || isJson(each))) {
      return inherited;
    }
    if (function.equals("timezone")) {
      // AT TIME ZONE 'UTC' declares a time to be in UTC; any other zone converts an instant.
      boolean isUtc = parent.at("/children/0/value/value").asString("").equalsIgnoreCase("UTC");
      return isUtc ? Use.DATE_FUNCTION : Use.COMPARISON;
    }
    if (DATE_FUNCTIONS.contains(function)) {
      return Use.DATE_FUNCTION;
    }
    if (ARITHMETIC.contains(function)) {
      return Use.ARITHMETIC;
    }
    if (STRING_FUNCTIONS.contains(function)) {
      return Use.TEXT;
    }
    return passesThrough(parent) ? inherited : Use.OUTPUT;
  }

  /// A string constant that starts like a JSON string, object or array is compared as JSON.
  private boolean comparesWithText(List<JsonNode> operands) {
    boolean isJson = operands.stream().anyMatch(this::isJson);
    return operands.stream()
        .map(each -> each.at("/value/value"))
        .filter(JsonNode::isString)
        .map(JsonNode::asString)
        .anyMatch(
            text ->
                !(isJson ? text.matches("(?s)[\"\\[{].*") : DATE_OR_TIME.matcher(text).matches()));
  }

  private void wrap(ObjectNode expression, String macro) {
    call(expression, CastMacros.PREFIX + macro);
  }

  /// Replaces an expression with a call that has it as the argument.
  private void call(ObjectNode expression, String function) {
    ObjectNode argument = expression.deepCopy().put("alias", "");
    expression.retain("alias").put("class", "FUNCTION").put("type", "FUNCTION");
    expression.put("function_name", function).put("schema", "").put("catalog", "");
    expression.put("distinct", false).put("is_operator", false).put("export_state", false);
    expression.putObject("order_bys").put("type", "ORDER_MODIFIER").putArray("orders");
    ArrayNode arguments = expression.putNull("filter").putArray("children");
    arguments.add(argument);
    isChanged = true;
  }

  private @Nullable String macroFor(JsonNode expression, Use use) {
    ColumnContentKind content = requireNonNullElse(contentOf(expression), ColumnContentKind.PLAIN);
    if (use == Use.TEXT) {
      return content.isJson() ? "text" : null;
    }
    if (use == Use.NUMBER || (content.isJson() && use == Use.ARITHMETIC)) {
      return isMixed(content) ? "numeric" : null;
    }
    boolean isCompared = use == Use.COMPARISON || use == Use.ORDER;
    // Keys that differ as text identify different items, even if they are the same instant.
    if (use == Use.OUTPUT
        || (isCompared && isKey(expression) && content != ColumnContentKind.DATES)) {
      return null;
    }
    if (use == Use.ORDER && (content.isJson() || content.hasNanoseconds())) {
      return orderKey(content);
    }
    return switch (content) {
      case DATES -> "date";
      case TIMES -> "time";
      case TIMESTAMPS, NANO_TIMESTAMPS -> "timestamp";
      case INSTANTS, NANO_INSTANTS -> isCompared ? "instant" : "utc";
      case NULLS -> use == Use.DATE_FUNCTION ? "timestamp" : null;
      case PLAIN,
          LONG_FRACTIONS,
          PRINTED_FLOATS,
          FLOATS,
          HUGE_NUMBERS,
          MIXED,
          MIXED_FRACTIONS,
          WIDE ->
          null;
    };
  }

  private static String orderKey(ColumnContentKind content) {
    return content.isJson() ? "value" : content.hasOffset() ? "nano_instant" : "nano_timestamp";
  }

  private static boolean isKey(JsonNode expression) {
    return nameOf(expression).equals("_key") || nameOf(expression).equals("_sort");
  }

  private boolean isJson(JsonNode expression) {
    return requireNonNullElse(contentOf(expression), ColumnContentKind.PLAIN).isJson();
  }

  private static boolean isField(JsonNode node) {
    return is(node, "COLUMN_REF") || node.path("type").asString("").equals("ARRAY_EXTRACT");
  }

  private static boolean passesThrough(JsonNode expression) {
    return PASS_THROUGH.contains(functionOf(expression))
        || expression.path("type").asString("").equals("OPERATOR_COALESCE");
  }

  static boolean is(JsonNode node, String expressionClass) {
    return node.path("class").asString("").equals(expressionClass);
  }

  private static String functionOf(JsonNode expression) {
    return SqlIdentifiers.fold(expression.path("function_name").asString(""));
  }

  static String nameOf(JsonNode reference) {
    JsonNode path = reference.path("column_names");
    return SqlIdentifiers.fold(path.path(path.size() - 1).asString(""));
  }
}
