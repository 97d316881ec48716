package dev.gamut.cli.sql;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.base.Bytes;
import dev.gamut.cli.Run;
import dev.gamut.cli.TestNode;
import dev.gamut.client.Table;
import dev.gamut.model.Key;
import dev.gamut.model.TableSpec;
import dev.gamut.model.Value;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.TimeZone;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/// The types that `gamut sql` infers, and the values that it returns.
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class StoredValuesTest {
  private final TestNode node = new TestNode();

  @AfterAll
  void close() {
    node.close();
  }

  /// Creates a table with the keys a, b, c and so on.
  private Table fill(String name, String... documents) {
    Table table = node.client().openTable(TableSpec.local(name).byRange("~"));
    for (int i = 0; i < documents.length; i++) {
      var _ = table.putJson(Character.toString('a' + i), documents[i]);
    }
    return table;
  }

  private Run run(String... arguments) {
    Run run = node.run(arguments);
    assertEquals(0, run.exit(), run.err());
    return run;
  }

  private String json(String query) {
    return run("sql", query, "--output", "json").out().strip();
  }

  private static String object(int from, int count, IntFunction<String> field) {
    return IntStream.range(from, from + count)
        .mapToObj(field)
        .collect(Collectors.joining(",", "{", "}"));
  }

  @Test
  void stringsThatLookLikeOtherTypesAreUnchangedInEveryFormat(@TempDir Path directory)
      throws IOException {
    List<String> strings =
        List.of(
            "03-04-2025",
            "1:05",
            "BBD05AE7-1111-4222-8333-444455556666",
            "2026-04-29T14:38:00+02:00",
            "007 ");
    String document = object(0, strings.size(), i -> "\"f" + i + "\":\"" + strings.get(i) + "\"");
    var _ = fill("parts").putJson("10-11-12", document);
    String row = "{\"_key\":\"10-11-12\"," + document.substring(1);
    assertEquals(row, json("from parts order by f3"));
    assertTrue(
        run("sql", "from parts").out().endsWith("10-11-12  " + String.join("  ", strings) + "\n"));
    for (String name : List.of("p.csv", "p.json", "p.parquet")) {
      run("sql", "from parts", "--to", directory.resolve(name).toString());
    }
    assertEquals(
        "10-11-12," + String.join(",", strings),
        Files.readAllLines(directory.resolve("p.csv")).get(1));
    assertEquals(row + "\n", Files.readString(directory.resolve("p.json")));
    assertEquals(row, json("from '" + directory.resolve("p.parquet") + "'"));
  }

  @Test
  void isoStringsCompareAndComputeAsTimesInAnyTimeZone() {
    fill(
        "visits",
        "{\"came\":\"2026-05-01T00:30:00+02:00\",\"day\":\"2026-05-01\","
            + "\"log\":[{\"t\":\"2026-01-01 10:00:00\"}]}",
        "{\"came\":\"2026-04-30T23:00:00.5Z\",\"day\":\"2026-04-30\"}");
    TimeZone zone = TimeZone.getDefault();
    TimeZone.setDefault(TimeZone.getTimeZone("Europe/Berlin"));
    try {
      assertEquals(
          "t\n2026-03-29 02:30:00\n", run("sql", "select timestamp '2026-03-29 02:30:00' t").out());
    } finally {
      TimeZone.setDefault(zone);
    }
    assertEquals("{\"z\":\"UTC\"}", json("select current_setting('TimeZone') z"));
    assertEquals(
        "{\"came\":\"2026-05-01T00:30:00+02:00\"}",
        json("select came from visits order by came limit 1"));
    assertEquals(
        "{\"_key\":\"b\"}", json("select _key from visits where came > '2026-04-30 22:45:00'"));
    assertEquals(
        "{\"month\":\"2026-04-01 00:00:00\",\"n\":2}",
        json(
            "select date_trunc('month', came) as month, count(*) n from visits where came <"
                + " now() + interval 99 year group by all"));
    assertEquals(
        "{\"(max(\\\"day\\\") - min(\\\"day\\\"))\":1}",
        json("select max(day) - min(day) from visits"));
    assertEquals(
        "{\"h\":10}",
        json("select hour(x) h from (select e.t x from (select unnest(log) e from visits))"));
    assertEquals(
        "{\"gap\":\"00:30:00.5\"}",
        json(
            "select came - lag(came) over (order by came) gap from visits qualify gap is"
                + " not null"));
    assertEquals(
        "{\"day\":\"01\"}\n{\"day\":\"30\"}",
        json("select strftime(day, '%d') as day from visits order by day"));
    assertEquals(
        "{\"_key\":\"a\"}",
        json("select _key from visits where day like '2026-05%' and day >= '2026-05'"));
  }

  @Test
  void timestampsSortByInstantHoweverTheQueryRefersToThem() {
    fill("logins", "{\"t\":\"2026-05-01T00:30:00+02:00\"}", "{\"t\":\"2026-04-30T23:00:00Z\"}");
    assertEquals("{\"max(t)\":\"2026-04-30T23:00:00Z\"}", json("select max(t) from logins"));
    for (String query :
        List.of(
            "select _key, t from logins order by 2",
            "select _key, t as u from logins order by u",
            "select _key, max(t) as t from logins group by _key order by t",
            "select distinct _key, t from logins order by t")) {
      assertTrue(json(query).startsWith("{\"_key\":\"a\""), query);
      assertTrue(json(query).contains("2026-05-01T00:30:00+02:00"), query);
    }
  }

  @Test
  void dateFunctionsWorkWhereverTheStringsAre() {
    fill("trips", "{\"t\":\"2026-04-30T23:00:00Z\",\"days\":[\"2026-01-01\"]}");
    assertEquals(
        "{\"a\":\"2026-05-01 01:00:00\",\"b\":\"2026-05-01 01:00:00\"}",
        json(
            "select t at time zone 'Europe/Berlin' a, t at time zone 'UTC' at time zone"
                + " 'Europe/Berlin' b from trips"));
    Run run =
        run(
            "sql",
            "select [year(d) for d in days] y, * exclude (_key, days) from trips",
            "-o",
            "json");
    assertEquals("{\"y\":[2026],\"t\":\"2026-04-30T23:00:00Z\"}\n", run.out());
    assertTrue(run.err().contains("strings of trips.days as dates"), run.err());
    assertEquals("{\"4\":1}", json("pivot (select month(t) m from trips) on m using count(*)"));
  }

  @Test
  void idsAtSeveralLevelsBecomeAMap() {
    fill(
        "scores",
        IntStream.range(0, 20)
            .mapToObj(i -> object(i * 50, 50, id -> "\"g" + id + "\":1") + "}}")
            .map(games -> "{\"by\":{\"u" + games.hashCode() + "\":" + games)
            .toArray(String[]::new));
    assertEquals(
        "{\"t\":\"MAP(VARCHAR, MAP(VARCHAR, BIGINT))\"}",
        json("select distinct typeof(\"by\") t from scores"));
  }

  @Test
  void decimalsAreExactAtAnyDepth() {
    String deep = "{\"a\":".repeat(30) + "%s" + "}".repeat(30);
    fill(
        "money",
        "{\"lines\":[{\"price\":0.10}],\"d\":" + deep.replace("%s", "1.10") + "}",
        "{\"lines\":[{\"price\":0.20}],\"d\":" + deep.replace("%s", "2.20") + "}");
    assertEquals(
        "{\"listed\":0.30,\"deep\":3.30}",
        json("select sum(lines[1].price) listed, sum(d" + ".a".repeat(30) + ") deep from money"));
  }

  @Test
  void numbersOfAnySizeKeepTheirDigits(@TempDir Path directory) {
    String huge = "1" + "7".repeat(2_000);
    fill(
        "numbers",
        "{\"long\":9007199254740993,\"wide\":123456789012345678901,\"tiny\":1.5e-40,\"huge\":["
            + huge
            + "]}",
        "{\"long\":0.5,\"wide\":1,\"tiny\":0.5,\"huge\":[1e99999999999,"
            + "0.12345678901234567890123]}");
    String rows =
        "{\"long\":9007199254740993.0,\"wide\":123456789012345678901,\"tiny\":1.5e-40,\"huge\":["
            + huge
            + "]}\n{\"long\":0.5,\"wide\":1,\"tiny\":0.5,\"huge\":[1e99999999999,"
            + "0.12345678901234567890123]}";
    assertEquals(rows, json("select * exclude (_key) from numbers order by _key"));
    Path file = directory.resolve("n.parquet");
    run(
        "sql",
        "select * exclude (_key), sum(9007199254740993) over () s from numbers order by _key",
        "--to",
        file.toString());
    assertEquals(rows.replace("]}", "],\"s\":18014398509481986}"), json("from '" + file + "'"));
    Run rounded = node.run("sql", "select sum(tiny) from numbers");
    assertEquals(4, rounded.exit());
    assertTrue(rounded.err().contains("numbers.tiny needs more"), rounded.err());
  }

  @Test
  void aProductThatOverflowsIsRoundedAndExitsWithFour() {
    fill("rates", "{\"x\":12345678.9}", "{\"x\":0.001234567890123}");
    assertEquals("{\"s\":12345678.901234567890123}", json("select sum(x) s from rates"));
    Run product = node.run("sql", "select max(x * x)::bigint p from rates");
    assertEquals(4, product.exit());
    run("sql", "select max(x::double * x) from rates");
    assertTrue(product.out().contains("152415787501905"), product.out());
    assertTrue(product.err().contains("rates.x overflows DECIMAL"), product.err());
  }

  @Test
  void everySumOfADoubleFieldExitsWithFour() {
    fill("wide", "{\"x\":1e-30}", "{\"x\":1e30}", "{\"x\":0.1}");
    for (String query :
        List.of(
            "select sum(z) from (select * rename (x as z) from wide)",
            "select sum(v) from (unpivot (select x from wide) on x into name n value v)",
            "select fsum(x) from wide",
            "select list_aggregate(list(x), 'sum') from wide")) {
      assertEquals(4, node.run("sql", query).exit(), query);
    }
    assertTrue(node.run("sql", "from wide.x").err().contains("there is no table \"wide.x\""));
  }

  @Test
  void aFieldOfMixedTypesKeepsEveryValue() {
    fill(
        "shops",
        "{\"r\":4.50}",
        "{\"r\":\"unrated\"}",
        "{\"r\":\"007\"}",
        "{\"r\":true}",
        "{\"r\":{\"n\":1}}");
    assertEquals(
        "{\"r\":4.50}\n{\"r\":\"unrated\"}\n{\"r\":\"007\"}\n{\"r\":true}\n{\"r\":{\"n\":1}}",
        json("select r from shops order by _key"));
    assertEquals("{\"_key\":\"b\"}", json("select _key from shops where r = 'unrated'"));
    assertEquals(
        "{\"n\":2}", json("select count(*) n from shops where r in ('007', 'x') or r like 'un%'"));
    assertEquals(
        "{\"s\":4.50}",
        json("select sum(try_cast(r as decimal(38, 2))) s from shops where _key <> 'c'"));
    assertTrue(
        node.run("sql", "select sum(r) from shops")
            .err()
            .contains("shops.r has values of several types"));
  }

  @Test
  void collidingNamesAreRenamedWithAWarning() {
    fill(
        "names",
        "{\"total\":5,\"_key\":\"own\",\"\":1,\"x\":1,\"x\":2,\"h\":{\"Type\":\"a\","
            + "\"type\":\"b\"}}",
        "{\"Total\":7,\"total\":1,\"n\\u0000\":\"\\u0000\"}");
    Run run = run("sql", "from names order by _key", "--output", "json");
    assertEquals(
        """
        {"_key":"a","total":5,"_key_1":"own","_1":1,"x_1":1,"x":2,\
        "h":{"Type":"a","type":"b"},"Total_1":null,"n__1":null}
        {"_key":"b","total":1,"_key_1":null,"_1":null,"x_1":null,"x":null,\
        "h":null,"Total_1":7,"n__1":"\\u0000"}
        """,
        run.out());
    assertTrue(run.err().contains("field \"Total\" is renamed to names.Total_1"), run.err());
  }

  @Test
  void idsAsFieldNamesDoNotBecomeColumns() {
    fill(
        "carts",
        IntStream.range(0, 20)
            .mapToObj(i -> object(i * 200, 200, id -> "\"sku-" + id + "\":0.10"))
            .map(items -> "{\"items\":" + items + "," + items.substring(1))
            .toArray(String[]::new));
    assertEquals(
        """
        {"column_name":"_key","column_type":"VARCHAR"}
        {"column_name":"items","column_type":"MAP(VARCHAR, DECIMAL(21,2))"}
        {"column_name":"_extra","column_type":"MAP(VARCHAR, DECIMAL(21,2))"}""",
        json("select column_name, column_type from (describe carts)"));
    assertEquals(
        "{\"nested\":400.00,\"rare\":399.90,\"named\":0.10}",
        json(
            "select sum(list_sum(map_values(items))) nested,"
                + " sum(list_sum(map_values(_extra))) rare,"
                + " sum(\"sku-3999\") named from carts"));
  }

  @Test
  void base64IsDistinguishableFromText() {
    Table table = fill("blobs");
    Bytes binary = Bytes.wrap(new byte[] {-1});
    var _ = table.put(new Key(binary, Bytes.EMPTY), Value.text("/w=="));
    var _ = table.put(Key.of("/w=="), Value.bytes(binary));
    assertEquals(
        """
        {"_key":"/w==","_key_is_base64":true,"_value_is_base64":null,"value":"/w=="}
        {"_key":"/w==","_key_is_base64":null,"_value_is_base64":true,"value":"/w=="}""",
        json("from blobs order by _key_is_base64"));
  }

  @Test
  void jsonOutputIsOneValidObjectForEachRow() {
    fill("seats", "{\"row\":12,\"sold\":0}");
    assertEquals(
        "{\"row\":12,\"share\":\"Infinity\",\"l\":[\"NaN\"]}",
        json("select row, row / sold as share, [sold / sold] l from seats; -- done;"));
    assertTrue(json("explain from seats").startsWith("{\"explain_key\":"));
    assertEquals("{\"12\":0}", json("pivot (select row, sold from seats) on row using sum(sold)"));
    assertTrue(
        json("select (1, 0.5) t, {'a b': now()} s, union_value(n := 1) u").startsWith("{\"t\":"));
  }

  @Test
  void anEmptyTableHasTheColumnsThatTheQueryExpects() {
    fill("refunds");
    fill("sales", "{\"id\":\"x\",\"total\":2.5}");
    assertEquals(
        "{\"s\":null,\"n\":null,\"y\":null}",
        json("select sum(total) s, sum(paid.net) n, max(year(made)) y from refunds"));
    assertEquals(
        "{\"rest\":2.5}",
        json(
            "select total - coalesce(r.amount, 0) rest from sales left join refunds r using (id)"));
  }

  @Test
  void spreadsheetCellsRemainText(@TempDir Path directory) throws IOException {
    fill(
        "cells",
        "{\"=f\":\"=1+1\",\"zip\":\"007\",\"gene\":\"MARCH1\",\"name\":\"Ann;=1\","
            + "\"n\":-1.5,\"id\":9007199254740993,\"e\":\"\"}");
    Path file = directory.resolve("c.csv");
    run("sql", "from cells", "--to", file.toString());
    assertEquals(
        "a,=1+1,007,MARCH1,Ann;=1,-1.5,9007199254740993,\"\"", Files.readAllLines(file).get(1));
    run("sql", "from cells", "--to", file.toString(), "--spreadsheet");
    assertEquals(
        "\ufeff_key,'=f,zip,gene,name,n,id,e\na,'=1+1,'007,'MARCH1,\"Ann;=1\",-1.5,"
            + "'9007199254740993,\"\"\n",
        Files.readString(file));
    assertEquals(2, node.run("sql", "from cells", "--spreadsheet").exit());
  }
}
