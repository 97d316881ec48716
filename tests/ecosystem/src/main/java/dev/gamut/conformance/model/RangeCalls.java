package dev.gamut.conformance.model;

import static dev.gamut.conformance.model.Responses.agree;
import static dev.gamut.conformance.model.Responses.done;
import static dev.gamut.conformance.model.Responses.fields;
import static java.util.Objects.requireNonNull;

import dev.gamut.base.Bytes;
import dev.gamut.client.KeyRange;
import dev.gamut.client.Page;
import dev.gamut.client.Row;
import dev.gamut.client.Scan;
import dev.gamut.client.Snapshot;
import dev.gamut.client.SnapshotSplit;
import dev.gamut.client.Table;
import dev.gamut.client.core.PageRequest;
import dev.gamut.client.core.ScanRange;
import dev.gamut.model.Filter;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.function.IntFunction;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;
import tools.jackson.databind.node.ObjectNode;

/// Scans, range deletes and snapshots.
@SuppressWarnings("deprecation") // Deprecated methods are public too.
record RangeCalls(Request call, Client client) {
  Object run() {
    return switch (call.op()) {
      case "scan" ->
          call.either(() -> rows(scanned()))
              .or(isPlain() && !call.has("limit"), this::lowLevelScan)
              .run();
      case "scan_pages" ->
          call.either(() -> pages(scan())).or(isPlain(), this::lowLevelPages).run();
      case "count" -> scan().count();
      case "resume_other_scan" ->
          part("second").scan().page(1, part("first").scan().page(1).next().orElseThrow());
      case "delete_range" -> delete();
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

  /// Returns whether the methods that take a [ScanRange] can make the call.
  private boolean isPlain() {
    return Stream.of("sort_start", "sort_end", "descending", "where", "select")
        .noneMatch(call::has);
  }

  private RangeCalls part(String name) {
    ObjectNode options = (ObjectNode) call.json().path(name);
    return new RangeCalls(
        new Request(options.put("table", call.text("table")), call.random()), client);
  }

  static Object rows(List<Row> rows) {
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

  KeyRange range() {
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
    KeyRange bounded =
        call.has("sort_end") ? sortTo(choice.run(), call.bytes("sort_end")) : choice.run();
    return call.has("sort_start") ? sortFrom(bounded, call.bytes("sort_start")) : bounded;
  }

  private KeyRange sortFrom(KeyRange range, Bytes first) {
    return call.either(() -> range.sortFrom(first))
        .or(Request.isText(first), () -> range.sortFrom(first.toUtf8()))
        .run();
  }

  private KeyRange sortTo(KeyRange range, Bytes end) {
    return call.either(() -> range.sortTo(end))
        .or(Request.isText(end), () -> range.sortTo(end.toUtf8()))
        .run();
  }

  private long delete() {
    if (lowLevelRange() instanceof ScanRange.All && !call.is("all")) {
      // A key range always says whether it is the whole table.
      throw Responses.unsupported();
    }
    Table table = client.table(call);
    Filter filter = call.has("where") ? Filters.filter(call, "where") : null;
    String token = call.has("token") ? call.text("token") : null;
    return call.either(() -> table.deleteRange(range(), filter, token))
        .or(token == null && filter == null, () -> table.deleteRange(range()))
        .or(
            token == null && filter != null,
            () -> table.deleteRange(range(), requireNonNull(filter)))
        .run();
  }

  private Scan<Row> scan() {
    Scan<Row> scan = source().with(Options.read(call));
    for (String name : call.shuffledNames()) {
      scan =
          switch (name) {
            case "descending" -> scan.descending();
            case "where" -> scan.where(Filters.filter(call, name));
            case "select" -> Filters.<Scan<Row>>select(call, scan::select, scan::select);
            case "limit" -> call.op().equals("scan") ? scan.limit(call.number(name)) : scan;
            default -> scan;
          };
    }
    return scan;
  }

  private Scan<Row> source() {
    Table table = client.table(call);
    Bytes prefix = call.bytes("prefix");
    return call.either(() -> table.scan(range()))
        .or(lowLevelRange() instanceof ScanRange.All && !call.has("sort_start"), table::scan)
        .or(call.has("prefix") && Request.isText(prefix), () -> table.scanPrefix(prefix.toUtf8()))
        .run();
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

  private static int pageSize(Request call) {
    return call.has("limit") ? call.number("limit") : 100;
  }

  private Object pages(Scan<Row> scan) {
    return pages(scan::page, scan::page, call);
  }

  static Object pages(
      IntFunction<Scan.Page<Row>> first,
      BiFunction<Integer, String, Scan.Page<Row>> next,
      Request call) {
    Scan.Page<Row> page = first.apply(pageSize(call));
    List<Object> pages = new ArrayList<>(List.of(rows(page.items())));
    while (page.next().isPresent()) {
      page = next.apply(pageSize(call), page.next().get());
      pages.add(rows(page.items()));
    }
    return pages;
  }

  private Object lowLevelPages() {
    Table table = client.table(call);
    List<Object> pages = new ArrayList<>();
    for (var next = Optional.of(PageRequest.first(pageSize(call))); next.isPresent(); ) {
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
