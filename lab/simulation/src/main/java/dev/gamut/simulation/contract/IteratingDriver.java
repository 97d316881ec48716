package dev.gamut.simulation.contract;

import dev.gamut.base.Invariant;
import dev.gamut.client.Gamut;
import dev.gamut.client.GamutException;
import dev.gamut.client.ReadOptions;
import dev.gamut.client.Row;
import dev.gamut.client.Table;
import dev.gamut.contract.driver.ContractResult;
import dev.gamut.contract.driver.Driver;
import dev.gamut.contract.driver.ReadSelection;
import dev.gamut.contract.driver.Request;
import dev.gamut.model.Level;
import dev.gamut.model.PartitionBy;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/// Performs full scans and queries outside sessions with the iterators of the Java API.
///
/// @param others sends all other requests
/// @param pause runs after each row, so that failovers and cutovers can occur between pages
public record IteratingDriver(Driver others, Gamut gamut, Runnable pause) implements Driver {
  @Override
  public String name() {
    return others.name();
  }

  @Override
  public String node() {
    return others.node();
  }

  @Override
  public ContractResult call(Request request) {
    if (!(request instanceof Request.Read read)
        || read.session() != null
        || !read.selection().equals(ReadSelection.ALL)) {
      return others.call(request);
    }
    try {
      return switch (read.path()) {
        case SCAN -> read.argument().isEmpty() ? scan(read) : others.call(read);
        case QUERY -> query(read);
        default -> others.call(read);
      };
    } catch (GamutException e) {
      return ContractReplyConverter.failure(e);
    }
  }

  private ContractResult scan(Request.Read read) {
    List<Row> rows = collect(gamut.table(read.table()).scan().with(options(read)));
    Invariant.check(
        Stream.of(PartitionBy.values())
            .map(by -> rows.stream().map(row -> row.key().encodedKey(by)).toList())
            .anyMatch(keys -> keys.equals(keys.stream().distinct().sorted().toList())),
        "a scan returns items once and in order: %s",
        rows);
    return ContractResult.ok(JavaReads.items(rows), "");
  }

  private ContractResult query(Request.Read read) {
    Table table = gamut.table(read.table());
    return ContractResult.ok(
        JavaReads.items(collect(table.query(read.argument()).equalTo(1).with(options(read)))), "");
  }

  private static ReadOptions options(Request.Read read) {
    return read.level().isEmpty()
        ? ReadOptions.DEFAULT
        : ReadOptions.DEFAULT.at(Level.parse(read.level()));
  }

  private List<Row> collect(Iterable<Row> iterable) {
    List<Row> rows = new ArrayList<>();
    for (Row row : iterable) {
      rows.add(row);
      pause.run();
    }
    return rows;
  }
}
