package dev.gamut.backup.storage;

import dev.gamut.backup.BackupException;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.file.NoSuchFileException;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.time.Duration;
import java.util.Base64;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.core.exception.RetryableException;
import software.amazon.awssdk.core.sync.RequestBody;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.model.ListObjectsV2Request;
import software.amazon.awssdk.services.s3.model.ListObjectsV2Response;
import software.amazon.awssdk.services.s3.model.S3Object;

/// A backup repository in Amazon S3 or a compatible object store.
public final class S3Storage implements BackupStorage {
  public static final String SCHEME = "s3://";
  private static final Pattern LOCATION = Pattern.compile("s3://([^/]+)/?(.*?)/?");

  /// A request that hangs is repeated before the delay becomes a gap between restore points.
  private static final Duration ARCHIVE_STALL_MAX = Duration.ofSeconds(10);

  private final S3Client client;
  private final S3Requests requests;
  private final String location;
  private final String bucket;
  private final String prefix;

  S3Storage(S3Client client, S3Requests requests, String location, String bucket, String prefix) {
    this.client = client;
    this.requests = requests;
    this.location = location;
    this.bucket = bucket;
    this.prefix = prefix.isEmpty() ? "" : prefix + "/";
  }

  public static S3Storage open(
      String location, BackupStorage.Access access, Consumer<String> progress) throws IOException {
    Matcher parts = LOCATION.matcher(location);
    if (!parts.matches()) {
      throw BackupException.usage(
          location + " does not specify a bucket", "Specify s3://BUCKET or s3://BUCKET/PREFIX.");
    }
    S3Settings settings = S3Settings.load();
    S3Requests requests =
        // An archiver retries with its next restore point.
        new S3Requests(
            location,
            settings.limitsAttempts() || access == Access.ARCHIVE,
            S3Requests.Timer.SYSTEM,
            progress);
    Duration stallMax = access == Access.ARCHIVE ? ARCHIVE_STALL_MAX : S3Settings.STALL_MAX;
    S3Storage storage =
        new S3Storage(
            settings.client(stallMax, progress),
            requests,
            location,
            parts.group(1),
            parts.group(2));
    try {
      if (!access.creates() && storage.list(RepositoryLayout.MANIFESTS).isEmpty()) {
        throw BackupStorage.noBackups(location);
      }
      return storage;
    } catch (IOException | RuntimeException e) {
      storage.close();
      throw e;
    }
  }

  @Override
  public String location() {
    return location;
  }

  @Override
  public byte[] read(String name) throws IOException {
    int limit = RepositoryFileLimits.readableBytesMax(name);
    Download object =
        requests.send(
            "read " + name,
            () ->
                client.getObject(
                    get -> get.bucket(bucket).key(prefix + name),
                    (response, body) -> download(body, response.contentLength(), limit)));
    return object.size() > limit
        ? RepositoryFileLimits.oversized(location, name, object.size())
        : object.content().array();
  }

  /// @param content incomplete if the size exceeds the limit
  private record Download(long size, ByteBuffer content) {}

  private static Download download(InputStream body, @Nullable Long length, int limit) {
    if (length != null && length > limit) {
      return new Download(length, ByteBuffer.allocate(0));
    }
    try {
      byte[] bytes = body.readNBytes(limit + 1);
      if (length != null && bytes.length < length) {
        throw new EOFException("the connection was closed before the end of the object");
      }
      return new Download(bytes.length, ByteBuffer.wrap(bytes));
    } catch (IOException e) {
      throw RetryableException.create(String.valueOf(e.getMessage()), e);
    }
  }

  /// Sends `Content-MD5`, which every store verifies and buckets with Object Lock require.
  @Override
  public void write(String name, byte[] bytes) throws IOException {
    RepositoryFileLimits.requireValid(name, bytes.length);
    String md5 = md5(bytes);
    var _ =
        requests.send(
            "write " + name,
            () ->
                client.putObject(
                    put -> put.bucket(bucket).key(prefix + name).contentMD5(md5),
                    RequestBody.fromBytes(bytes)));
  }

  private static String md5(byte[] bytes) {
    try {
      return Base64.getEncoder().encodeToString(MessageDigest.getInstance("MD5").digest(bytes));
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("every Java has MD5", e);
    }
  }

  @Override
  public void scan(String directory, String from, String to, Visitor visitor) throws IOException {
    String token = null;
    String last = "";
    boolean isSorted = true;
    do {
      ListObjectsV2Request request =
          ListObjectsV2Request.builder()
              .bucket(bucket)
              .prefix(prefix + directory)
              .startAfter(
                  token == null && !from.isEmpty()
                      ? prefix + from.substring(0, from.length() - 1)
                      : null)
              .continuationToken(token)
              .build();
      ListObjectsV2Response page =
          requests.send("list " + directory, () -> client.listObjectsV2(request));
      if (page.isTruncated() == null && page.name() == null) {
        // The SDK parses an empty body, or a proxy's HTML page, as the last page.
        throw new IOException(
            location + " sent a response that is not a listing: check the store and its proxies");
      }
      for (S3Object each : page.contents()) {
        String name = each.key().substring(prefix.length());
        isSorted &= name.compareTo(last) >= 0;
        last = name;
        if (RepositoryLayout.isOwnFile(name)
            && name.compareTo(from) >= 0
            && name.compareTo(to) < 0) {
          visitor.visit(new Stored(name, each.size(), each.lastModified().toEpochMilli()));
        }
      }
      if (isSorted && last.compareTo(to) >= 0 && !to.equals(LAST)) {
        return;
      }
      token = page.nextContinuationToken();
      if (Boolean.TRUE.equals(page.isTruncated()) && (token == null || token.isEmpty())) {
        // Taking a partial list of manifests for the whole would let prune delete needed chunks.
        throw new IOException(location + " truncates listings: it does not support ListObjectsV2");
      }
    } while (token != null && !token.isEmpty());
  }

  @Override
  public void delete(String name) throws IOException {
    if (name.endsWith("/")) {
      return;
    }
    try {
      var _ =
          requests.send(
              "delete " + name,
              () -> client.deleteObject(delete -> delete.bucket(bucket).key(prefix + name)));
    } catch (NoSuchFileException _) {
      // Unlike Amazon S3, some stores report that the object was already deleted.
    }
  }

  @Override
  public void sync(String directory) {
    // A request is durable once it has been acknowledged.
  }

  @Override
  public void close() {
    client.close();
  }
}
