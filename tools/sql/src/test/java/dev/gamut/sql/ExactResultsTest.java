package dev.gamut.sql;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.model.Key;
import dev.gamut.model.Value;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Queries for which DuckDB by itself would round numbers or compare values as text.
final class ExactResultsTest {
  private final List<String> documents = new ArrayList<>();
  private final List<String> warnings = new ArrayList<>();

  private final SqlTableSource source =
      new SqlTableSource() {
        @Override
        public List<String> tables() {
          return List.of("t");
        }

        @Override
        public List<String> read(Map<String, DuckDbTableFile> files) throws IOException {
          for (int i = 0; i < documents.size(); i++) {
            Value document = Value.document(documents.get(i).replace('\'', '"'));
            requireNonNull(files.get("t")).add(Key.of(Character.toString('a' + i)), document);
          }
          return List.of();
        }

        @Override
        public void close() {}
      };

  private final SqlQueryRunner queries = new SqlQueryRunner(source, warnings::add, Long.MAX_VALUE);

  ExactResultsTest() throws IOException {}

  @AfterEach
  void close() throws IOException {
    queries.close();
  }

  /// Fills the table `t` with the keys a, b, c and so on.
  private void fill(String... singleQuoted) {
    documents.addAll(List.of(singleQuoted));
  }

  /// Returns the first column, separated by spaces.
  private String column(String query) throws Exception {
    List<String> cells = new ArrayList<>();
    queries.run(
        query,
        SqlQueryResult.Encoding.TEXT,
        result -> result.forEachRow(row -> cells.add(String.valueOf(row.getFirst()))));
    return String.join(" ", cells);
  }

  private String keysWhere(String condition) throws Exception {
    return column("select _key from t where " + condition + " order by _key");
  }

  @Test
  void decimalsOfDifferentScalesAreCombinedWithoutRounding() throws Exception {
    fill("{'price':19.99,'rate':0.125,'id':18446744073709551615,'o':{'rate':0.125}}");
    assertEquals("17.991", column("select if(true, price * 0.9, price) from t"));
    assertEquals("0.125", column("select coalesce(o.rate, price) from t"));
    assertEquals("19.99", column("select least(price, id) from t"));
    assertEquals("0.125 19.990", column("select rate from t union all select price from t"));
    assertEquals(
        "0.125 19.990", column("select sum(rate) from t union all select sum(price) from t"));
    assertEquals("0.13", column("select rate::decimal(38, 2) from t"));
    assertEquals(
        "0.13", column("create view v as select rate::decimal(38, 2) r from t; select r from v"));
  }

  @Test
  void aQueryThatDuckDbWouldRoundIsRejected() throws Exception {
    fill("{'price':19.99,'r':9.25,'n':9}", "{'r':'9'}");
    for (String query :
        List.of(
            "select if(true, sum(price) * 0.9, sum(price)) from t",
            "select coalesce(sum(price) filter (false), 0.125) from t",
            "select count(*) from t where r = n")) {
      String error = assertThrows(QueryException.class, () -> column(query)).text();
      assertTrue(error.contains("would round"), error);
    }
    assertEquals(
        "17.991", column("select if(true, sum(price) * 0.9, sum(price)::decimal(38, 3)) from t"));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "pivot (select _key, price from t) on _key using TOTAL",
        "with p as (pivot (select _key, price from t) on _key using TOTAL) from p",
        "create temp table u (x decimal(38, 3)); insert into u (x) select TOTAL from t; from u",
        "set variable x = (select TOTAL from t); select getvariable('x')",
        "prepare q as select TOTAL from t where _key in (?, ?); execute q('a', 'b')",
        "select TOTAL from t join FILE on keys.k = _key",
        "select TOTAL from t, read_csv(FILE, header = true) f where f.k = _key",
        "select TOTAL from t, FILE where k = _key",
        "create macro text_of(x) as x::varchar; select TOTAL from t",
        "create macro m(x, y := 1) as x::decimal(38, 1) + y; select TOTAL, m(max(price)) from t",
        "create macro m(n) as table select k, 0.25::decimal(2, 1) + n from FILE;"
            + " select TOTAL from t, m(n := 2) where k = _key",
        "create view v (price) as select price::decimal(21, 2), price::decimal(9, 1) from t, FILE;"
            + " create view w as from v; select TOTAL from w",
        "with s as (select _key, price from t) select a from (pivot s on _key using TOTAL)",
        "select a from (pivot t on _key in (select 'a') using TOTAL)",
        "prepare q as select TOTAL from t where _key = $k; execute q(k := 'a')",
        "create temp table u as from t; select TOTAL from u",
        "set variable x = (from query('select TOTAL from t;')); select getvariable('x')",
        "create view v as select 0.25::decimal(2, 1) y, TOTAL x from t; drop view if exists w;"
            + " alter view v rename to w; select x from w",
        "create temp table u as select 0.000 x, 0.0 y; update u set x = (select TOTAL from t),"
            + " y = x::decimal(2, 1) + cast(x as numeric(2, 1)); from u",
        "create temp table u as select unnest([0.125, 0.130]) x;"
            + " delete from u where x <> (select TOTAL from t); from u",
        "create temp table u (x decimal(4, 3)); merge into u using (select TOTAL y from t) on false"
            + " when not matched then insert values (y); from u"
      })
  void roundingIsReportedInEveryKindOfStatement(String template, @TempDir Path directory)
      throws Exception {
    fill("{'price':19.99}");
    Path file = Files.writeString(directory.resolve("keys.csv"), "k,n\na,1\n");
    String sql =
        template
            .replace("FILE", SqlText.literal(file.toString()))
            .replace("create ", "create or replace ");
    assertEquals("0.125", column(sql.replace("TOTAL", "least(max(price), 0.125)")));
    assertEquals(List.of(), warnings);
    assertTrue(queries.isExact());
    assertTrue(column(sql.replace("TOTAL", "least(sum(price), 0.125)")).startsWith("0.13"));
    assertFalse(queries.isExact());
  }

  @Test
  void aColumnTypeMayRoundButAParameterMayNot() throws Exception {
    fill("{'price':19.99}");
    assertEquals(
        "20.0",
        column(
            "create temp table u (x decimal(38, 1)); insert into u select price from t; from u"));
    assertEquals(
        "0.50", column("prepare q as select least(sum(price), $1) from t; execute q(0.5)"));
    assertTrue(queries.isExact());
    assertEquals("0.13", column("execute q(0.125)"));
    assertFalse(queries.isExact());
  }

  @Test
  void theFieldsOfAnyStatementCanGetACommonScale() throws Exception {
    fill("{'price':19.99,'rate':0.125}");
    assertEquals(
        "0.125", column("prepare q as select least(sum(price), sum(rate)) from t; execute q"));
    assertTrue(queries.isExact());
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "select least(sum(n * 0.5), 0.125) from t",
        "prepare q as select least(sum(n * 0.5), $x) from t; execute q(x := 0.125)"
      })
  void roundingIsReportedForIntegerFields(String sql) throws Exception {
    fill("{'n':1}");
    assertEquals("0.1", column(sql));
    assertFalse(queries.isExact());
  }

  @Test
  void aStatementThatCannotBeCheckedIsExactOnlyWithoutFractions(@TempDir Path directory)
      throws Exception {
    fill("{'n':1}");
    Path file = Files.writeString(directory.resolve("keys.csv"), "k,m\na,1\n");
    String from = " from t, query($$from " + SqlText.literal(file.toString()) + "$$)";
    assertEquals("1", column("select sum(n)" + from));
    assertTrue(queries.isExact());
    assertEquals("0.1", column("select least(sum(n * 0.5), 0.125)" + from));
    assertFalse(queries.isExact());
  }

  @ParameterizedTest
  @ValueSource(strings = {"sum(n * 0.5)", "least(sum(n * 0.5), 0.525)"})
  void aPipeIsReadOnlyOnce(String total, @TempDir Path directory) throws Exception {
    String pipe = directory.resolve("pipe").toString();
    assertEquals(0, new ProcessBuilder("mkfifo", pipe).start().waitFor());
    // Later readers find the pipe empty instead of blocking.
    String script = "printf 'n\\n0\\n1\\n' > \"$0\"; while sleep 1; do : > \"$0\"; done";
    Process writer = new ProcessBuilder("sh", "-c", script, pipe).start();
    try {
      String from = " from read_csv(" + SqlText.literal(pipe) + ") where n > 0.5";
      assertEquals("0.5", column("create temp table u as select " + total + from + "; from u"));
      assertEquals(total.startsWith("sum"), queries.isExact());
    } finally {
      writer.destroy();
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"19", "19.99"})
  void ordinaryStatementsAreExact(String price, @TempDir Path directory) throws Exception {
    fill(
        "{'price':" + price + ",'n':3,'g':'x','d':'2026-01-05','l':[{'p':" + price + "}]}",
        "{'price':5,'n':1,'g':'y','d':'2026-02-05','l':[]}");
    Files.writeString(directory.resolve("rates.csv"), "g,rate\nx,0.5\n");
    try (InputStream in = requireNonNull(getClass().getResourceAsStream("ordinary.sql"))) {
      String script = new String(in.readAllBytes(), UTF_8).replace("DIR", directory.toString());
      List<String> reported = new ArrayList<>();
      for (String statement : SqlText.split(script, ";")) {
        try {
          var _ = column(statement + "; select 1");
        } catch (QueryException e) {
          warnings.add(e.text());
        }
        warnings.forEach(each -> reported.add(statement + ": " + each));
        warnings.clear();
      }
      assertEquals("", String.join("\n", reported));
    }
    assertTrue(queries.isExact());
  }

  @Test
  void oneTinyNumberDoesNotMakeASumOverflow() throws Exception {
    fill("{'p':1e-36}", "{'p':60}", "{'p':60}", "{'p':60}");
    assertEquals("180.0", column("select sum(p) from t"));
    assertTrue(warnings.toString().contains("DOUBLE"), warnings.toString());
  }

  @Test
  void numbersOfAMixedFieldAreComparedByValue() throws Exception {
    fill(
        "{'r':9.25}",
        "{'r':10}",
        "{'r':'unrated'}",
        "{'r':4.50}",
        "{'r':9007199254740993}",
        "{'r':null}");
    assertEquals("a b e", keysWhere("r > 9"));
    assertEquals("", keysWhere("r = 9 or r = 9007199254740992"));
    assertEquals("b d", keysWhere("r in (4.5, 10)"));
    assertEquals("a c d e", keysWhere("r <> 10"));
    assertEquals("a d", keysWhere("r between -1 and 9.3"));
    assertEquals("c", keysWhere("upper(r) = 'UNRATED' and starts_with(r, 'u') and length(r) = 7"));
    assertEquals("d a b e c f", column("select _key from t order by r"));
    assertEquals("4.50", column("select min(r) from t"));
    assertEquals("10", column("select max(r) from t where _key in ('a', 'b')"));
    assertEquals("d", column("select x._key from t x, t y where x.r < y.r and y._key = 'a'"));
  }

  @Test
  void timestampsAreComparedToTheNanosecond() throws Exception {
    fill(
        "{'at1':'2026-01-01T00:00:00.000000002Z'}",
        "{'at1':'2026-01-01T01:00:00.000000001+01:00'}",
        "{'at1':'2026-01-01T00:00:00.0000001Z'}");
    assertEquals("a", keysWhere("at1 = '2026-01-01T00:00:00.000000002Z'"));
    assertEquals("a b c", keysWhere("at1 > '2026-01-01' and at1 < now() + interval 99 year"));
    assertEquals(
        "a",
        keysWhere(
            "at1 between '2026-01-01T00:00:00.000000002Z'"
                + " and '2026-01-01T00:00:00.00000001Z'"));
    assertEquals(
        "3 3 3",
        column(
            "select count(*) over (order by at1 range between interval 1 day preceding"
                + " and interval 1 day following) from t"));
    assertEquals("b a c", column("select _key from t order by at1"));
    assertEquals("2026-01-01T00:00:00.0000001Z", column("select max(at1) from t"));
  }

  @Test
  void timestampsAreComparedAsInstantsInEveryClause() throws Exception {
    String early = "2026-05-01T00:30:00+02:00";
    String late = "2026-04-30T23:00:00Z";
    fill(
        "{'s':'" + early + "','u':'2026-04-30T22:30:00Z','d':'2026-05-01','l':['" + early + "']}",
        "{'s':'" + late + "','d':'2026-04-30','l':['" + late + "']}");
    for (String query :
        List.of(
            "select s from t order by all",
            "select s from t union select s from t order by 1",
            "select s x from t union select s from t order by all limit 2",
            "select s from t order by l[1]",
            "select s, count(*) from t group by all order by s",
            "select max(s) over (order by s) from t order by _key")) {
      assertEquals(early + " " + late, column(query), query);
    }
    assertEquals(late, column("with latest as (select max(s) m from t) from latest"));
    assertEquals("true", column("select max(s) > '" + early + "' from t"));
    assertEquals("a", keysWhere("s in (select u from t)"));
    assertEquals("a", keysWhere("exists (from t o where o.u = t.s)"));
    assertEquals("b", keysWhere("s > (select max(u) from t)"));
    assertEquals("b", keysWhere("s > '2026-04-30 22:45:00' and d >= '2026-04' and d <> ''"));
    assertEquals(List.of(), warnings);
  }

  @Test
  void aRenamedFieldIsFoundByItsExactSpelling() throws Exception {
    fill("{'total':5}", "{'total':1}", "{'Total':107,'o':{'n':1,'N':2}}");
    assertEquals("6", column("select sum(total) from t"));
    assertEquals("107", column("select sum(\"Total\") from t"));
    assertEquals("12", column("select sum(o.n * 10 + o.N) from t"));
  }

  @Test
  void arithmeticUsesTheNumbersOfAMixedField() throws Exception {
    fill(
        "{'r':4.5,'z':1}",
        "{'r':'unrated','z':'A1'}",
        "{'r':'3.125','z':'A1'}",
        "{'r':true}",
        "{'r':[0.0625]}");
    assertEquals("7.6250", column("select sum(r) from t"));
    assertTrue(warnings.toString().contains("not numbers as NULL"), warnings.toString());
    assertEquals("9.0000", column("select max(r) * 2 from t"));
    assertEquals("0.0625", column("select sum(r[0]) from t where _key = 'e'"));
    assertEquals("a", keysWhere("r + 1 > 5"));
    assertEquals("\"A1\"", column("select z from t group by z having sum(r) = 3.125"));
    assertEquals("7.6250", column("pivot (select 'x' k, r from t) on k using sum(r)"));
    assertEquals("7.6250", column("create temp table u as from t; select sum(r) from u"));
  }

  @Test
  void aProductThatIsComputedWithDoublesIsNotExact() throws Exception {
    fill("{'f':46.948091234567876,'d':0.10000001}", "{'f':0.30000000000000004,'d':0.20000002}");
    assertEquals("0.30000003", column("select sum(d), sum(f::double * f * f) from t"));
    assertTrue(queries.isExact());
    assertEquals("0.30000003", column("select sum(d), sum(f * f * f) from t"));
    assertFalse(queries.isExact());
    assertEquals("2", column("select count(d * d * d * d * d) from t"));
    assertFalse(queries.isExact());
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "sum(f) from t",
        "f * 3 from t",
        "* from (pivot t on n using sum(f))",
        "1; set variable x = (select sum(f) from t)",
        "1; create macro total(x) as sum(x); select total(f) from t",
        "1; create macro twice(x) as x + x; select f.twice() from t",
        "1; create view v (g) as select f from t; select sum(g) from v",
        "1; create temp table u as select abs(f) g from t; select sum(g) from u",
        "1; create temp table u as from t; update u set f = f + 1; from u",
        "sum(columns('f')) from t",
        "* from query('select sum(f) from t')",
        "g * 3 from query($$select f g from t$$)",
        "* from query('select sum(' || 'f) from t')",
        "* from main.query('select sum(f) from t')",
        "s from t, lateral query('select sum(f) s from t')",
        "1; set variable xy = (select max(f) from t); select getvariable('x' || 'y') * 3",
        "1; create view vw (g) as select f from t; select sum(g) from query_table('v' || 'w')",
        "1; set variable x = (select max(f) from t); select getvariable('x') * 3",
        "1; create view v (g) as select f from t; select sum(g) from query_table('v')",
        "1; create view v (g) as select f from t; select sum(g) from query_table(['v', 'v'])",
        "1; create view v (g) as select f from t; alter view v rename to w; select sum(g) from w",
        "1; create temp table u as select f g from t; alter table u rename to w; select g*3 from w",
        "1; create temp table u as select f g from t; alter table u rename g to h; select h*3 from"
            + " u",
        "g + 1 from (select abs(f) g from t)",
        "sum(t.f) over () from t"
      })
  void arithmeticOnAFieldThatNoDecimalHoldsIsNotExact(String query) throws Exception {
    fill("{'f':0.1,'n':1}", "{'f':1.5e-40,'n':2}");
    assertEquals("5", column("select count(f) + sum(n), max(-f), sum(f::double * f) from t"));
    assertTrue(queries.isExact());
    var _ = column("select " + query);
    assertFalse(queries.isExact());
  }

  @ParameterizedTest
  @ValueSource(strings = {"'v'", "['v']", "['v'], true"})
  void literalTableNamesKeepAResultExact(String arguments) throws Exception {
    fill("{'f':0.1,'n':1}", "{'f':1.5e-40,'n':2}");
    assertEquals(
        "3", column("create view v as from t; select sum(n) from query_table(" + arguments + ")"));
    assertTrue(queries.isExact());
  }

  @Test
  void rowsHaveARowid() throws Exception {
    fill("{'n':1.5}", "{'n':1.5}", "{'n':2}");
    assertEquals("a c", keysWhere("rowid in (select min(rowid) from t group by n)"));
    assertEquals("0 1 2", column("create view v as select rowid from t; from v"));
    assertThrows(QueryException.class, () -> column("delete from t where rowid = 0; from t"));
  }

  private void fillRareFields(int from, int to) {
    for (int i = from; i < to; i++) {
      fill("{'f" + i + "':" + i + ",'o':{'n" + i + "':'x','weight':0.25}}");
    }
  }

  @Test
  void patternsSelectRareFields() throws Exception {
    fillRareFields(0, 600);
    assertEquals("599", column("select sum(columns(c -> c like 'f599%')) from t"));
    assertEquals("601", column("select count(*) from (describe select o.* from t)"));
    assertEquals("601", column("select count(*) from (describe select unnest(t.o) from t)"));
    assertEquals("1200", column("select count(*) from (select unnest(map_entries(o)) from t)"));
    assertEquals("150.00", column("select sum(o.weight) from t"));
    fillRareFields(600, 2_100);
    assertEquals("2099", column("select sum(columns('^f20[9]9')) from t"));
    assertEquals("2098", column("create view v as select sum(f2098) from t; from v"));
    assertThrows(QueryException.class, () -> column("select * like 'f%' from t"));
  }

  @Test
  void statementsThatContainAQueryComputeAsItDoes() throws Exception {
    fill("{'s':'2026-05-01T00:30:00+02:00','p':19.99}", "{'s':'2026-04-30T23:00:00Z'}");
    assertEquals("4", column("create view v as select max(month(s)) from t; from v"));
    assertEquals(
        "a b", column("create temp table u as select _key, s x from t; from u order by x"));
    assertEquals("max(s)", column("create temp table m as select max(s) from t; describe m"));
    assertEquals("2026", column("prepare q as select max(year(s)) from t; execute q"));
    assertTrue(column("explain select year(s) from t").contains("plan"));
    assertThrows(
        QueryException.class,
        () -> column("create temp table w as select if(true, sum(p) * 0.9, sum(p)) from t"));
  }

  @Test
  void unicodeSpacesSeparateWords() throws Exception {
    fill("{'n':null}");
    assertEquals("null", column("\ufeffselect\u00a0n from t"));
  }
}
