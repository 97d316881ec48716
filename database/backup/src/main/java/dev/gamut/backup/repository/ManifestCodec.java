package dev.gamut.backup.repository;

import dev.gamut.backup.BackupException;
import dev.gamut.backup.item.ExportedItemFields;
import dev.gamut.backup.repository.Manifest.Chunk;
import dev.gamut.backup.repository.Manifest.Migration;
import dev.gamut.backup.repository.Manifest.Region;
import dev.gamut.backup.repository.Manifest.SavedFences;
import dev.gamut.backup.repository.Manifest.SavedFlag;
import dev.gamut.backup.repository.Manifest.SavedIndex;
import dev.gamut.backup.repository.Manifest.SavedPartition;
import dev.gamut.backup.repository.Manifest.SavedUser;
import dev.gamut.backup.repository.Manifest.TableBackup;
import dev.gamut.backup.storage.BackupStorage;
import dev.gamut.backup.storage.RepositoryLayout;
import dev.gamut.base.ByteReader;
import dev.gamut.base.ByteWriter;
import dev.gamut.base.Bytes;
import dev.gamut.base.Json;
import dev.gamut.base.JsonFields;
import dev.gamut.base.MalformedException;
import dev.gamut.base.Text;
import dev.gamut.model.TableOptions;
import dev.gamut.model.TableSpec;
import dev.gamut.wire.CatalogChange;
import dev.gamut.wire.Operation;
import java.nio.charset.StandardCharsets;
import java.time.DateTimeException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/// Writes manifests in the lowest of formats 2 to 4 that represents them, and reads formats 1 to 4.
/// See `docs/internals/formats/backup.md`.
public final class ManifestCodec {
  private static final int FORMAT = 2;
  private static final int FORMAT_CHANGES = 3;
  private static final int FORMAT_SYNCHRONOUS_INDEXES = 4;
  private static final int DIGEST_DIGITS = 12;

  private ManifestCodec() {}

  /// Returns an id such as `2026-12-23T02-55-12.345Z-1f2e3d4c5b6a`. Ids sort by time.
  public static String id(long millis, byte[] encoded) {
    return RepositoryLayout.time(millis) + checksum(encoded);
  }

  public static boolean matchesChecksum(String id, byte[] encoded) {
    return id.endsWith(checksum(encoded));
  }

  private static String checksum(byte[] encoded) {
    return "-" + BackupStorage.sha256(encoded).substring(0, DIGEST_DIGITS);
  }

  public static byte[] encode(Manifest manifest) {
    return Json.write(fields(manifest)).getBytes(StandardCharsets.UTF_8);
  }

  public static Map<String, Object> fields(Manifest manifest) {
    Manifest.Numbers numbers = manifest.numbers();
    Manifest.ArchiveLink link = manifest.link();
    return JsonFields.of(
        "format",
        format(manifest),
        "release",
        manifest.release(),
        "cluster",
        manifest.cluster(),
        "instance",
        manifest.lineage().instance(),
        "lineage",
        ClusterLineage.encode(manifest.lineage().ancestors()),
        "cut",
        Instant.ofEpochMilli(manifest.timeMillis()).toString(),
        "all",
        manifest.isOfCluster(),
        "numbers",
        JsonFields.of("table", numbers.table(), "client", numbers.client()),
        "missing",
        manifest.otherMissing(),
        "tables",
        manifest.tables().stream().map(ManifestCodec::tableFields).toList(),
        "flags",
        manifest.flags().stream().map(ManifestCodec::flagFields).toList(),
        "users",
        manifest.users().stream().map(ManifestCodec::userFields).toList(),
        "locks",
        manifest.lockOptions().isEmpty() ? JsonFields.NONE : manifest.lockOptions(),
        "archive",
        link == null
            ? JsonFields.NONE
            : JsonFields.of("follows", link.follows(), "readUntil", link.readUntil()));
  }

  /// Release 0.5.0 ignores unknown fields, so it would restore a unique index as an ordinary one.
  private static int format(Manifest manifest) {
    if (manifest.tables().stream()
        .flatMap(table -> table.indexes().stream())
        .anyMatch(SavedIndex::isSynchronous)) {
      return FORMAT_SYNCHRONOUS_INDEXES;
    }
    return manifest.changeCount() > 0 ? FORMAT_CHANGES : FORMAT;
  }

  private static Map<String, Object> tableFields(TableBackup table) {
    ByteWriter create = new ByteWriter();
    new CatalogChange.CreateTable(table.spec()).write(create);
    Migration migration = table.migration();
    SavedFences fences = table.fences();
    return JsonFields.of(
        "name",
        table.name(),
        "status",
        table.status().text(),
        "reasons",
        table.reasons(),
        "create",
        create.take().toHex(),
        "options",
        options(table.spec()),
        "converted",
        migration == null ? JsonFields.NONE : migrationFields(migration),
        "fences",
        JsonFields.of("floor", fences.floor(), "tokens", fences.tokens()),
        "indexes",
        table.indexes().stream().map(ManifestCodec::indexFields).toList(),
        "regions",
        table.regions().stream().map(ManifestCodec::regionFields).toList(),
        "partitions",
        table.partitions().stream().map(ManifestCodec::partitionFields).toList(),
        "tracking",
        table.tracking().equals(BackupChangeTracking.NONE)
            ? JsonFields.NONE
            : table.tracking().fields());
  }

  private static Map<String, Object> options(TableSpec spec) {
    Map<String, Object> options = JsonFields.of("name", spec.name(), "table", spec.name());
    options.putAll(TableOptions.fields(spec));
    options.put("splitAt", spec.splitAt().stream().map(ExportedItemFields::text).toList());
    return options;
  }

  private static Map<String, Object> partitionFields(SavedPartition partition) {
    return JsonFields.of(
        "state", partition.validity().state(),
        "from", partition.validity().fromMillis(),
        "until", partition.validity().untilMillis(),
        "start", partition.start(),
        "end", partition.end());
  }

  private static Map<String, Object> migrationFields(Migration migration) {
    ByteWriter from = new ByteWriter();
    migration.from().write(from);
    return JsonFields.of(
        "from", from.take().toHex(), "time", Instant.ofEpochMilli(migration.millis()).toString());
  }

  private static Map<String, Object> indexFields(SavedIndex index) {
    Map<String, Object> fields =
        JsonFields.of("name", index.name(), "fields", index.fields(), "global", index.isGlobal());
    if (index.isSynchronous()) {
      fields.put(
          "synchronous", JsonFields.of("unique", index.isUnique(), "ready", index.isEnforced()));
    }
    return fields;
  }

  private static Map<String, Object> regionFields(Region region) {
    return JsonFields.of(
        "first", region.first(),
        "content", region.content(),
        "items", region.items(),
        "bytes", region.bytes(),
        "pieces", region.chunks().stream().map(Chunk::digest).toList(),
        "sizes", region.chunks().stream().map(Chunk::bytes).toList());
  }

  private static Map<String, Object> flagFields(SavedFlag flag) {
    return JsonFields.of("name", flag.name(), "share", flag.share(), "value", flag.value());
  }

  private static Map<String, Object> userFields(SavedUser user) {
    return JsonFields.of("name", user.name(), "token", user.digest(), "rights", user.rights());
  }

  /// @throws BackupException if the bytes do not match the id, or are not a known format
  public static Manifest decode(String id, byte[] encoded) {
    String file = RepositoryLayout.manifest(id);
    if (!matchesChecksum(id, encoded)) {
      throw BackupManifestStore.damaged(file, "SHA-256 checksum mismatch");
    }
    try {
      return decode(file, JsonMapper.shared().readTree(encoded));
    } catch (JacksonException e) {
      throw BackupManifestStore.damaged(file, String.valueOf(e.getMessage()));
    }
  }

  /// @throws BackupException if the value is not a manifest of a known format
  public static Manifest decode(String file, JsonNode root) {
    try {
      int format = root.path("format").asInt();
      if (format < 1 || format > FORMAT_SYNCHRONOUS_INDEXES) {
        throw BackupException.refused(
            Text.format(
                "%s has format %d, but this release reads only formats 1 to %d",
                file, format, FORMAT_SYNCHRONOUS_INDEXES),
            "Use the release that wrote it: " + text(root, "release"));
      }
      Manifest manifest = manifest(root);
      return format == 1 ? ManifestFormat1.migrate(manifest, flags(root)) : manifest;
    } catch (JacksonException
        | MalformedException
        | IllegalArgumentException
        | DateTimeException
        | ArithmeticException e) {
      throw BackupManifestStore.damaged(file, String.valueOf(e.getMessage()));
    }
  }

  private static Manifest manifest(JsonNode root) throws MalformedException {
    List<TableBackup> tables = new ArrayList<>();
    for (JsonNode table : root.path("tables")) {
      tables.add(table(table));
    }
    JsonNode numbers = root.path("numbers");
    Map<String, String> lockOptions = new TreeMap<>();
    root.path("locks").forEachEntry((name, value) -> lockOptions.put(name, value.asString()));
    return new Manifest(
        ClusterLineage.decode(
            text(root, "cluster"), root.path("instance").asString(""), root.path("lineage")),
        text(root, "release"),
        millis(root, "cut"),
        root.path("all").asBoolean(),
        new Manifest.Numbers(numbers.path("table").asInt(), numbers.path("client").asLong()),
        list(root, "missing", JsonNode::asString),
        tables,
        flags(root),
        list(root, "users", ManifestCodec::user),
        lockOptions,
        link(root.path("archive")));
  }

  private static Manifest.@Nullable ArchiveLink link(JsonNode link) {
    if (!link.isObject()) {
      return null;
    }
    Map<Integer, Long> readUntil = new TreeMap<>();
    link.path("readUntil")
        .forEachEntry((table, millis) -> readUntil.put(Integer.valueOf(table), millis.asLong()));
    return new Manifest.ArchiveLink(text(link, "follows"), readUntil);
  }

  private static List<SavedFlag> flags(JsonNode root) {
    return list(
        root,
        "flags",
        flag -> new SavedFlag(text(flag, "name"), flag.path("share").asInt(), text(flag, "value")));
  }

  private static SavedUser user(JsonNode user) {
    Map<String, String> rights = new TreeMap<>();
    user.path("rights").forEachEntry((table, right) -> rights.put(table, right.asString()));
    return new SavedUser(text(user, "name"), text(user, "token"), rights);
  }

  private static TableBackup table(JsonNode table) throws MalformedException {
    if (!(Operation.read(hex(table, "create")) instanceof CatalogChange.CreateTable(var spec))) {
      throw new MalformedException("table " + text(table, "name") + " has no definition");
    }
    return new TableBackup(
        spec,
        list(table, "indexes", ManifestCodec::index),
        list(table, "regions", ManifestCodec::region),
        list(table, "partitions", ManifestCodec::partition),
        list(table, "reasons", JsonNode::asString),
        migration(table.path("converted")),
        fences(table.path("fences")),
        BackupChangeTracking.read(table.path("tracking")));
  }

  private static SavedPartition partition(JsonNode partition) {
    return new SavedPartition(
        new Manifest.Validity(
            text(partition, "state"),
            partition.path("from").asLong(),
            partition.path("until").asLong()),
        partition.path("start").asInt(),
        partition.path("end").asInt());
  }

  private static SavedIndex index(JsonNode index) {
    JsonNode synchronous = index.path("synchronous");
    return new SavedIndex(
        text(index, "name"),
        list(index, "fields", JsonNode::asString),
        index.path("global").asBoolean(),
        synchronous.isObject()
            ? new SavedIndex.Synchronous(
                synchronous.path("unique").asBoolean(), synchronous.path("ready").asBoolean())
            : null);
  }

  private static @Nullable Migration migration(JsonNode node) throws MalformedException {
    return node.isObject()
        ? new Migration(TableSpec.read(hex(node, "from")), millis(node, "time"))
        : null;
  }

  private static SavedFences fences(JsonNode fences) {
    Map<String, Long> tokens = new TreeMap<>();
    fences.path("tokens").forEachEntry((lock, token) -> tokens.put(lock, token.asLong()));
    return new SavedFences(fences.path("floor").asLong(0), tokens);
  }

  private static Region region(JsonNode region) {
    List<Chunk> chunks = new ArrayList<>();
    for (JsonNode digest : region.path("pieces")) {
      long bytes = region.path("sizes").path(chunks.size()).asLong(Chunk.UNKNOWN_SIZE);
      chunks.add(new Chunk(digest.asString(), bytes));
    }
    return new Region(
        text(region, "first"),
        text(region, "content"),
        region.path("items").asLong(),
        region.path("bytes").asLong(),
        chunks);
  }

  private static String text(JsonNode node, String field) {
    return node.path(field).asString();
  }

  private static long millis(JsonNode node, String field) {
    return Instant.parse(text(node, field)).toEpochMilli();
  }

  private static ByteReader hex(JsonNode node, String field) {
    return new ByteReader(Bytes.wrap(HexFormat.of().parseHex(text(node, field))));
  }

  private static <T> List<T> list(JsonNode node, String field, Function<JsonNode, T> element) {
    return node.path(field).valueStream().map(element).toList();
  }
}
