package dev.gamut.iosystem.tls;

import dev.gamut.base.Bytes;
import dev.gamut.base.LogLine;
import dev.gamut.base.NodeId;
import dev.gamut.io.Credentials;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// A credentials directory, whose files may be replaced at any time. They are reloaded on demand,
/// and usually at most once a second ([#refresh]). While they are invalid, for example when only
/// some have been replaced, the previous credentials stay in use. Thread-safe.
final class TlsCredentialsDirectory {
  private static final Logger LOG = LoggerFactory.getLogger(TlsCredentialsDirectory.class);
  private static final List<String> NAMES =
      List.of(Credentials.AUTHORITIES, Credentials.CERTIFICATE, Credentials.KEY, Credentials.TOKEN);
  private static final long READ_NANOS_MIN = TimeUnit.SECONDS.toNanos(1);
  private static final Duration WARNED_BEFORE_END = Duration.ofDays(14);
  private static final long WARNED_AGAIN_NANOS = TimeUnit.DAYS.toNanos(1);

  private static final String OF_NODES =
      "A node certificate must be issued by a CA in the node's ca.crt, contain the node's host and"
          + " the name gamut:node/NUMBER or gamut:node, and have either both extended key usages"
          + " serverAuth and clientAuth or none";

  private final Path folder;
  private final LongSupplier nanoTime;
  private final @Nullable NodeId self;
  private final @Nullable String host;
  private final ReentrantLock reading = new ReentrantLock();
  private Map<String, Bytes> files;
  private volatile long readNanos;
  private long warnedNanos;
  private @Nullable String wrong;
  private volatile TlsMaterial current;

  /// Opens a folder whose certificate need not be valid for a particular host.
  TlsCredentialsDirectory(Path folder, LongSupplier nanoTime, @Nullable NodeId self)
      throws IOException {
    this(folder, nanoTime, self, null);
  }

  /// @param self the node whose folder it is; null for a client's
  /// @param host the node's advertised host; null if it is not checked
  /// @throws IOException that says which file is wrong, and what to do
  TlsCredentialsDirectory(
      Path folder, LongSupplier nanoTime, @Nullable NodeId self, @Nullable String host)
      throws IOException {
    this.folder = folder;
    this.host = host;
    this.nanoTime = nanoTime;
    this.self = self;
    files = readFiles();
    current = TlsMaterial.of(folder, files);
    readNanos = nanoTime.getAsLong();
    warnedNanos = readNanos - WARNED_AGAIN_NANOS;
    warnOfEnd();
  }

  private @Nullable String objection(TlsMaterial material) {
    return self == null ? null : material.objection(self);
  }

  /// Nodes do not check host names, so only clients would notice.
  private @Nullable String hostObjection(TlsMaterial material) {
    List<X509Certificate> chain = material.chain();
    return host == null || chain.isEmpty() || TlsHostnameMatcher.covers(chain.getFirst(), host)
        ? null
        : "is not valid for this node's host " + host + ", so clients will reject it";
  }

  /// Logs why other nodes or clients will reject this node. It may still be able to serve, so it
  /// does.
  void warnUnlessFit() {
    String ofNodes = objection(current);
    String objection = ofNodes != null ? ofNodes : hostObjection(current);
    if (objection != null) {
      LOG.warn(
          LogLine.of(
              "certificate-unfit",
              "file",
              folder.resolve(Credentials.CERTIFICATE),
              "reason",
              objection,
              "help",
              OF_NODES));
    }
  }

  /// Other nodes and clients must not find out first that a new certificate is of no use to them:
  /// the one from before stays, if that is better.
  private void requireFit(TlsMaterial read) throws CredentialsException {
    String objection = objection(read);
    if (objection == null && hostObjection(current) == null) {
      objection = hostObjection(read);
    }
    boolean isNew = !read.chain().equals(current.chain());
    if (objection != null && isNew && objection(current) == null) {
      throw new CredentialsException(
          folder.resolve(Credentials.CERTIFICATE) + " " + objection + ". " + OF_NODES);
    }
  }

  Path path() {
    return folder;
  }

  /// What the files said when they were last read and right.
  TlsMaterial current() {
    return current;
  }

  /// Whether the files were read within the last second.
  boolean isFresh() {
    return nanoTime.getAsLong() - readNanos < READ_NANOS_MIN;
  }

  /// Reads the files again, unless they are fresh. Returns once they are, so it is not for event
  /// loops.
  void refresh() {
    refresh(false);
  }

  /// Like [#refresh()], but a forced refresh also reads files that are fresh.
  void refresh(boolean isForced) {
    reading.lock();
    try {
      if (isForced || !isFresh()) {
        readAgain();
        readNanos = nanoTime.getAsLong();
      }
    } finally {
      reading.unlock();
    }
  }

  private void readAgain() {
    try {
      Map<String, Bytes> now = readFiles();
      if (!now.equals(files)) {
        for (String name : files.keySet()) {
          if (!now.containsKey(name)) {
            throw new CredentialsException(folder.resolve(name) + " no longer exists");
          }
        }
        TlsMaterial read = TlsMaterial.of(folder, now);
        read.requireKeyOfCertificate(folder);
        requireFit(read);
        current = read;
        files = now;
        warnedNanos = nanoTime.getAsLong() - WARNED_AGAIN_NANOS;
        LOG.info(LogLine.of("credentials-changed", "folder", folder));
        warnUnlessFit();
      }
      wrong = null;
    } catch (IOException e) {
      if (!String.valueOf(e.getMessage()).equals(wrong)) {
        wrong = String.valueOf(e.getMessage());
        LOG.warn(
            LogLine.of("credentials-wrong", "reason", wrong, "used", "the previous credentials"));
      }
    }
    warnOfEnd();
  }

  /// Nobody can connect with a certificate that has ended, so it is told early, once a day.
  private void warnOfEnd() {
    Instant end = current.end();
    boolean isDue = nanoTime.getAsLong() - warnedNanos >= WARNED_AGAIN_NANOS;
    if (isDue && Instant.now().plus(WARNED_BEFORE_END).isAfter(end)) {
      warnedNanos = nanoTime.getAsLong();
      Path file = folder.resolve(Credentials.CERTIFICATE);
      LOG.warn(
          LogLine.of(
              "certificate-ends", "file", file, "at", end, "help", ReloadingTrustCheck.RENEW));
    }
  }

  private Map<String, Bytes> readFiles() throws IOException {
    if (!Files.isDirectory(folder)) {
      throw new CredentialsException("certificate directory " + folder + " not found");
    }
    Map<String, Bytes> found = new TreeMap<>();
    for (String name : NAMES) {
      Path file = folder.resolve(name);
      try {
        found.put(name, Bytes.wrap(Files.readAllBytes(file)));
      } catch (NoSuchFileException missing) {
        LOG.debug("no file {}", file);
      } catch (IOException e) {
        throw new CredentialsException(file + " cannot be read: " + e, e);
      }
    }
    return found;
  }
}
