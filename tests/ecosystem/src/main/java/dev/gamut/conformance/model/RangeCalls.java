package dev.gamut.conformance.model;

import static dev.gamut.conformance.model.Responses.agree;
import static dev.gamut.conformance.model.Responses.done;
import static dev.gamut.conformance.model.Responses.fields;
import static java.util.Objects.requireNonNull;

import dev.gamut.base.Bytes;
import dev.gamut.client.KeyRange;
import dev.gamut.client.Page;
import dev.gamut.client.Query;
import dev.gamut.client.Row;
import dev.gamut.client.Scan;
import dev.gamut.client.Snapshot;
import dev.gamut.client.SnapshotSplit;
import dev.gamut.client.Table;
import dev.gamut.client.core.PageRequest;
import dev.gamut.client.core.ScanRange;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;

/// Scans, index queries and snapshots.
@SuppressWarnings("deprecation") // Deprecated methods are public too.
record RangeCalls(Request call, Client client) {
  Object run() {
    return switch (call.op()) {
      case "scan" -> call.either(() -> rows(scanned())).or(this::lowLevelScan).run();
      case "scan_pages" -> call.either(this::pages).or(this::lowLevelPages).run();
      case "query", "range_query" -> rows(query());
      case "range_explain" ->
          call.either(() -> scan().explain())
              .or(() -> client.table(call).explain(lowLevelRange()))
              .run();
      case "snapshot_open" -> openSnapshot();
      case "snapshot_read" -> readSnapshot();
      case "snapshot_position" -> snapshot().position(call.text("table")).toString();
      case "snapshot_close" -> done(() -> snapshot().close());
      default -> throw Responses.unsupported();
    };
  }

  private static Object rows(List<Row> rows) {
    return rows.stream().map(Responses::row).toList();
  }

  private ScanRange lowLevelRange() {
    if (call.has("within")) {
      return new ScanRange.Within(call.bytes("within"), call.bytes("sort_prefix"));
    }
    if (call.has("start") || call.has("end")) {
      return new ScanRange.Between(call.bytes("start"), call.has("end") ? call.bytes("end") : null);
    }
    return call.has("prefix") ? new ScanRange.Prefix(call.bytes("prefix")) : new ScanRange.All();
  }

  private KeyRange range() {
    boolean isText =
        Stream.of("within", "sort_prefix", "start", "end", "prefix")
            .map(call::bytes)
            .allMatch(Request::isText);
    Choice<KeyRange> choice =
        switch (lowLevelRange()) {
          case ScanRange.Within(var key, var sort) ->
              call.either(() -> KeyRange.within(key, sort))
                  .or(isText, () -> KeyRange.within(key.toUtf8(), sort.toUtf8()))
                  .or(isText && sort.isEmpty(), () -> KeyRange.within(key.toUtf8()));
          case ScanRange.Between(var from, var to) ->
              to == null
                  ? call.either(() -> KeyRange.from(from))
                      .or(isText, () -> KeyRange.from(from.toUtf8()))
                  : call.either(() -> KeyRange.between(from, to))
                      .or(isText, () -> KeyRange.between(from.toUtf8(), to.toUtf8()));
          case ScanRange.Prefix(var prefix) ->
              call.either(() -> KeyRange.prefix(prefix))
                  .or(isText, () -> KeyRange.prefix(prefix.toUtf8()));
          default -> call.either(KeyRange::all);
        };
    return choice.run();
  }

  private Scan<Row> scan() {
    Table table = client.table(call);
    Bytes prefix = call.bytes("prefix");
    return call.either(() -> table.scan(range()))
        .or(lowLevelRange() instanceof ScanRange.All, table::scan)
        .or(call.has("prefix") && Request.isText(prefix), () -> table.scanPrefix(prefix.toUtf8()))
        .run()
        .with(Options.read(call));
  }

  private List<Row> scanned() {
    Scan<Row> scan = scan();
    return call.either(() -> scan.stream().toList())
        .or(() -> Responses.list(scan.iterator()))
        .or(() -> StreamSupport.stream(scan.spliterator(), true).toList())
        .run();
  }

  private Object lowLevelScan() {
    return Responses.list(client.table(call).scan(lowLevelRange(), Options.read(call)).iterator())
        .stream()
        .map(Responses::lowLevelRow)
        .toList();
  }

  private int limit() {
    return call.has("limit") ? call.number("limit") : 100;
  }

  private Object pages() {
    Scan.Page<Row> page = scan().page(limit());
    List<Object> pages = new ArrayList<>(List.of(rows(page.items())));
    while (page.next().isPresent()) {
      page = scan().page(limit(), page.next().get());
      pages.add(rows(page.items()));
    }
    return pages;
  }

  private Object lowLevelPages() {
    Table table = client.table(call);
    List<Object> pages = new ArrayList<>();
    for (var next = Optional.of(PageRequest.first(limit())); next.isPresent(); ) {
      PageRequest request = next.get();
      Page page =
          call.either(() -> table.page(lowLevelRange(), request, Options.read(call)))
              .or(() -> table.async().page(lowLevelRange(), request, Options.read(call)).join())
              .run();
      pages.add(page.rows().stream().map(Responses::lowLevelRow).toList());
      next = page.resume().map(request::after);
    }
    return pages;
  }

  private List<Row> query() {
    Query<Row> query = client.table(call).query(call.text("index"));
    List<String> names = new ArrayList<>(call.json().propertyNames());
    Collections.shuffle(names, call.random());
    for (String name : names) {
      query =
          switch (name) {
            case "equal" -> query.equalTo(call.texts(name).stream().map(call::scalar).toArray());
            case "start" -> query.from(call.scalar(call.text(name)));
            case "end" -> query.to(call.scalar(call.text(name)));
            case "limit" -> query.limit(limit());
            case "level" -> query.with(Options.read(call));
            default -> query;
          };
    }
    Query<Row> built = query;
    return call.either(() -> built.stream().toList())
        .or(() -> Responses.list(built.iterator()))
        .run();
  }

  private Snapshot snapshot() {
    return requireNonNull(client.snapshots.get(call.text("name")));
  }

  private Object openSnapshot() {
    Snapshot snapshot = client.gamut.snapshot(call.texts("tables").toArray(String[]::new));
    client.snapshots.put(call.text("name"), snapshot);
    return fields(
        "time",
        snapshot.time().toEpochMilli(),
        "strategies",
        snapshot.tables().stream().map(name -> snapshot.spec(name).strategy().label()).toList());
  }

  private Object readSnapshot() {
    String table = call.text("table");
    List<Row> rows = new ArrayList<>();
    for (SnapshotSplit whole :
        call.either(() -> snapshot().splits(table, range()))
            .or(lowLevelRange() instanceof ScanRange.All, () -> snapshot().splits(table))
            .run()) {
      for (SnapshotSplit part : whole.divide(1 + call.random().nextInt(3))) {
        SnapshotSplit split = SnapshotSplit.parse(part.toString());
        agree(table, split.table());
        List<Row> read = call.either(() -> read(split)).or(() -> readResuming(split)).run();
        read.forEach(
            row ->
                agree(true, snapshot().splits(table).get(split.partition()).contains(row.key())));
        rows.addAll(read);
      }
    }
    return rows(rows);
  }

  private List<Row> read(SnapshotSplit split) {
    return Responses.list(client.gamut.read(split).iterator());
  }

  private List<Row> readResuming(SnapshotSplit split) {
    List<Row> all = read(split);
    if (all.isEmpty()) {
      return all;
    }
    List<Row> first = all.subList(0, 1 + call.random().nextInt(all.size()));
    return Stream.concat(first.stream(), read(split.after(first.getLast().key())).stream())
        .toList();
  }
}
