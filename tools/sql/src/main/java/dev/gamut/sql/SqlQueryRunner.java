package dev.gamut.sql;

import static java.util.stream.Collectors.joining;

import dev.gamut.base.Text;
import dev.gamut.client.snapshot.ClusterSnapshot.ViewLostException;
import dev.gamut.schema.ColumnContentKind;
import dev.gamut.schema.SqlIdentifiers;
import dev.gamut.sql.SqlText.Token;
import java.io.IOException;
import java.sql.SQLException;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/// Runs read-only SQL statements in an embedded DuckDB, on the tables of a cluster or a backup.
///
///     parse     reject writes, and find the tables that the statement uses
///     load      read those tables from the [SqlTableSource] into temporary files, and expose
///               them as views ([DuckDbTableViews])
///     rewrite   cast dates and fields of mixed types where needed ([ImplicitCasts]), and reject a
///               query in which DuckDB would silently round numbers ([RoundingCheck])
///     execute   run the statement, and remove the views and files
///
/// Each statement reads its tables again, and starts over, up to a limit, if it loses its snapshot.
/// No statement changes the source. A result that is incomplete or rounded is reported as such
/// ([#isExact]).
public final class SqlQueryRunner implements AutoCloseable {
  private static final int WARNING_COUNT_MAX = 10;
  private static final int READ_ATTEMPTS_MAX = 3;

  private static final Set<String> WRITES =
      Set.of("insert", "update", "delete", "merge", "truncate", "drop", "alter");

  /// The words that a table name follows.
  private static final Set<String> BEFORE_TABLE = Set.of("from", "join", "pivot", "unpivot");

  private final SqlTableSource source;
  private final Consumer<String> progress;
  private final long bytesMax;
  private final DuckDb database;
  private final Set<String> warned = new HashSet<>();
  private final Map<String, Definition> definitions = new HashMap<>();
  private final SqlParser parser;
  private final RoundingCheck rounding;
  private boolean isExact = true;

  /// What a statement that uses a view, macro or temporary table needs to know about it.
  ///
  /// @param statements its own, and those of the definitions that it uses
  /// @param fields including its aliases
  private record Definition(Set<List<Token>> statements, SqlFieldInfo fields) {}

  public SqlQueryRunner(SqlTableSource source, Consumer<String> progress, long bytesMax)
      throws IOException {
    this.source = source;
    this.progress = progress;
    this.bytesMax = bytesMax;
    this.database = DuckDb.open(progress, CastMacros.definitions());
    this.parser = new SqlParser(database);
    this.rounding = new RoundingCheck(database, parser);
  }

  /// Returns whether every statement so far has read all the data of its tables, and has kept their
  /// decimals exact.
  public boolean isExact() {
    return isExact;
  }

  /// Runs statements that are separated by semicolons, and passes on the result of each that has
  /// one.
  public void run(
      String sql, SqlQueryResult.Encoding encoding, SqlQueryResult.Sink<SqlQueryResult> results)
      throws IOException, InterruptedException {
    List<String> statements = SqlText.split(sql, ";");
    for (int i = 0; i < statements.size(); i++) {
      rejectWrite(SqlText.tokens(statements.get(i)), i == statements.size() - 1);
    }
    for (String statement : statements) {
      List<String> tables = source.tables();
      try {
        SqlQueryResult result = run(statement, tables, encoding);
        if (result != null) {
          results.accept(result);
        }
      } catch (SQLException e) {
        throw SqlErrors.explain(e, statement, tables);
      }
    }
  }

  /// A write would only reach DuckDB's memory, while it appears to change the cluster. The tables
  /// are views, which also stops the writes that this check does not recognize.
  private static void rejectWrite(List<Token> tokens, boolean isLast) {
    String first = SqlIdentifiers.fold(tokens.getFirst().text());
    boolean createsTable =
        first.equals("create")
            && tokens.stream().limit(4).anyMatch(word -> word.is("table") || word.is("index"))
            && tokens.stream().limit(4).noneMatch(word -> word.is("temp") || word.is("temporary"));
    if (isLast && (WRITES.contains(first) || createsTable)) {
      throw SqlErrors.readOnly();
    }
  }

  private @Nullable SqlQueryResult run(
      String statement, List<String> tables, SqlQueryResult.Encoding encoding)
      throws SQLException, IOException, InterruptedException {
    if (statement.matches("(?i)show(\\s+all)?(\\s+tables)?|describe")) {
      List<List<String>> names = tables.stream().map(List::of).toList();
      return SqlQueryResult.of(
          database, constant(new DuckDb.Rows(List.of("name"), names)), encoding);
    }
    List<Token> tokens = SqlText.tokens(statement);
    Definition used = withDefinitions(tokens);
    SqlReferencedFields names = new SqlReferencedFields(used.statements());
    boolean isWrite = WRITES.contains(SqlIdentifiers.fold(tokens.getFirst().text()));
    JsonNode tree = parser.parse(statement);
    SqlStatement parts = SqlStatement.of(statement);
    Set<String> needed = namedTables(tree, tokens);
    needed.retainAll(tables);
    int attempts = 1;
    while (true) {
      try (DuckDbTableViews loaded = new DuckDbTableViews(database, names, isWrite)) {
        List<String> missing = loaded.load(source, needed, bytesMax);
        SqlQueryResult result = execute(parts, used, names, loaded, encoding);
        isExact &= missing.isEmpty();
        missing.forEach(each -> progress.accept("the result is incomplete, missing: " + each));
        return result;
      } catch (ViewLostException e) {
        if (++attempts > READ_ATTEMPTS_MAX) {
          throw QueryException.unavailable(
              "the snapshot was lost while it was read: " + e.getMessage(),
              "Retry when no node is restarting and no table is being converted.");
        }
        progress.accept("the snapshot was lost; reading again: " + e.getMessage());
      } catch (SQLException e) {
        // A view, macro or query_table() uses a table that the statement does not name.
        String table = SqlErrors.missingTable(e);
        if (table == null
            || !tables.contains(SqlIdentifiers.fold(table))
            || !needed.add(SqlIdentifiers.fold(table))) {
          throw e;
        }
      }
    }
  }

  private Definition withDefinitions(List<Token> tokens) {
    Definition all = new Definition(new HashSet<>(Set.of(tokens)), new SqlFieldInfo());
    for (String word :
        tokens.stream().map(each -> SqlIdentifiers.fold(each.text())).distinct().toList()) {
      Definition definition = definitions.get(word);
      if (definition != null) {
        all.statements().addAll(definition.statements());
        all.fields().addAll(definition.fields());
      }
    }
    return all;
  }

  /// Returns the folded names that the statement uses as tables.
  private static Set<String> namedTables(JsonNode tree, List<Token> tokens) {
    Set<String> names = new TreeSet<>();
    collectTables(tree, Set.of(), names);
    for (int i = 1; tree.isMissingNode() && i < tokens.size(); i++) {
      if (BEFORE_TABLE.contains(SqlIdentifiers.fold(tokens.get(i - 1).text()))) {
        names.add(SqlIdentifiers.fold(tokens.get(i).text()));
      }
    }
    return names;
  }

  /// @param outer the common table expressions in scope. Each hides the table of its name, which
  ///   the user need not be allowed to read
  private static void collectTables(JsonNode node, Set<String> outer, Set<String> names) {
    Set<String> hidden = new HashSet<>(outer);
    if (node.path("type").asString("").equals("RECURSIVE_CTE_NODE")) {
      hidden.add(SqlIdentifiers.fold(node.path("cte_name").asString("")));
    }
    for (JsonNode expression : node.path("cte_map").path("map")) {
      collectTables(expression.path("value"), hidden, names);
      hidden.add(SqlIdentifiers.fold(expression.path("key").asString()));
    }
    String name = SqlIdentifiers.fold(node.path("table_name").asString(""));
    if (!hidden.contains(name)) {
      names.add(name);
    }
    for (JsonNode child : node) {
      if (!child.equals(node.path("cte_map"))) {
        collectTables(child, hidden, names);
      }
    }
  }

  private @Nullable SqlQueryResult execute(
      SqlStatement statement,
      Definition used,
      SqlReferencedFields names,
      DuckDbTableViews loaded,
      SqlQueryResult.Encoding encoding)
      throws SQLException {
    try {
      while (true) {
        try {
          // An empty table gains columns with each attempt.
          SqlFieldInfo fields = loaded.contents();
          fields.addAll(used.fields());
          if (fields.contents().values().stream().anyMatch(ColumnContentKind::isJson)) {
            database.execute(String.join(";", CastMacros.numeric(fields.numbersOf(names))));
          }
          SqlQueryResult result = rewriteAndRun(statement, fields.contents(), loaded, encoding);
          if (statement.created() != null) {
            definitions.put(statement.created(), new Definition(used.statements(), fields));
          }
          return result;
        } catch (SQLException e) {
          if (!loaded.adaptTo(SqlErrors.message(e))) {
            throw statement.isQuery() ? SqlErrors.ofSubquery(e) : e;
          }
        }
      }
    } finally {
      warn(loaded.warnings());
    }
  }

  private @Nullable SqlQueryResult rewriteAndRun(
      SqlStatement statement,
      Map<String, ColumnContentKind> contents,
      DuckDbTableViews loaded,
      SqlQueryResult.Encoding encoding)
      throws SQLException {
    JsonNode tree = parser.parseQuery(statement.query());
    if (tree.isMissingNode()) {
      String query = ImplicitCasts.addTo(statement.query(), contents);
      return runExactly(statement.withQuery(query), loaded, encoding);
    }
    boolean isRenamed = ColumnSpellings.resolve(tree, loaded.renamedSpellings());
    SqlStatement uncast = isRenamed ? withTree(statement, SqlParser.write(tree)) : statement;
    if (!ImplicitCasts.addTo(tree, contents)) {
      return runExactly(uncast, loaded, encoding);
    }
    try {
      return runWithCasts(statement, SqlParser.write(tree), loaded, encoding);
    } catch (SQLException withCasts) {
      try {
        SqlQueryResult result = runExactly(uncast, loaded, encoding);
        warn(
            List.of(
                "this query compares its dates and JSON values as text, because casting them"
                    + " fails: "
                    + CastMacros.hide(SqlErrors.message(withCasts))
                        .lines()
                        .findFirst()
                        .orElse("")));
        return result;
      } catch (SQLException original) {
        // The lack of the casts is not the mistake to report.
        throw SqlErrors.message(original).matches("(?s).*(VARCHAR|JSON|\"NULL\").*")
            ? withCasts
            : original;
      }
    }
  }

  private @Nullable SqlQueryResult runWithCasts(
      SqlStatement statement,
      String tree,
      DuckDbTableViews loaded,
      SqlQueryResult.Encoding encoding)
      throws SQLException {
    try {
      return runExactly(withTree(statement, tree), loaded, encoding);
    } catch (SQLException e) {
      if (!SqlErrors.message(e).contains("multiple overloads")) {
        throw e;
      }
      return runExactly(withTree(statement, CastMacros.makeStrict(tree)), loaded, encoding);
    }
  }

  private SqlStatement withTree(SqlStatement statement, String tree) throws SQLException {
    return statement.withQuery(
        database.value("json_deserialize_sql(" + SqlText.literal(tree) + ")"));
  }

  private @Nullable SqlQueryResult runExactly(
      SqlStatement statement, DuckDbTableViews loaded, SqlQueryResult.Encoding encoding)
      throws SQLException {
    String inexact = rounding.check(statement, loaded);
    SqlQueryResult result = runUnchecked(statement, encoding);
    rounding.record(statement, loaded);
    if (inexact != null) {
      isExact = false;
      progress.accept(inexact);
    }
    return result;
  }

  private @Nullable SqlQueryResult runUnchecked(
      SqlStatement statement, SqlQueryResult.Encoding encoding) throws SQLException {
    if (statement.isQuery()) {
      return SqlQueryResult.of(database, statement.query(), encoding);
    }
    DuckDb.Rows rows = database.query(withoutMacroNames(statement).sql());
    return rows.names().isEmpty() ? null : SqlQueryResult.of(database, constant(rows), encoding);
  }

  /// DuckDB names a column after its expression, and a table or file would keep that name.
  private SqlStatement withoutMacroNames(SqlStatement statement) throws SQLException {
    if (!statement.query().contains(CastMacros.PREFIX)) {
      return statement;
    }
    String query = "select * from (\n" + statement.query() + "\n) q";
    List<String> names =
        database.query("describe " + query).rows().stream().map(List::getFirst).toList();
    if (names.stream().noneMatch(name -> name.contains(CastMacros.PREFIX))) {
      return statement;
    }
    return statement.withQuery(
        names.stream()
            .map(name -> SqlIdentifiers.quote(CastMacros.hide(name)))
            .collect(joining(", ", query + "(", ")")));
  }

  /// Returns a query that yields these rows.
  private static String constant(DuckDb.Rows rows) {
    StringBuilder columns = new StringBuilder();
    for (int i = 0; i < rows.names().size(); i++) {
      int column = i;
      String values =
          rows.rows().stream().map(row -> SqlText.literal(row.get(column))).collect(joining(", "));
      columns.append(i == 0 ? "select " : ", ").append("unnest([").append(values);
      columns.append("]::varchar[]) as ").append(SqlIdentifiers.quote(rows.names().get(i)));
    }
    return columns.toString();
  }

  /// Prints each warning once in a session.
  private void warn(List<String> warnings) {
    List<String> fresh = warnings.stream().filter(warned::add).toList();
    fresh.stream().limit(WARNING_COUNT_MAX).forEach(each -> progress.accept("warning: " + each));
    if (fresh.size() > WARNING_COUNT_MAX) {
      progress.accept(
          Text.format(
              "warning: %,d more warnings; `describe TABLE` lists all columns",
              fresh.size() - WARNING_COUNT_MAX));
    }
  }

  @Override
  public void close() throws IOException {
    database.close();
  }
}
