package dev.gamut.cli.certificate;

import static dev.gamut.io.Credentials.AUTHORITIES;
import static dev.gamut.io.Credentials.CERTIFICATE;
import static dev.gamut.io.Credentials.KEY;

import dev.gamut.base.Text;
import dev.gamut.cli.CommandException;
import dev.gamut.cli.certificate.Keytool.Identity;
import dev.gamut.cli.certificate.Keytool.Statement;
import dev.gamut.iosystem.disk.DurableFile;
import dev.gamut.iosystem.program.ExternalPrograms.Folders;
import dev.gamut.iosystem.tls.Pem;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFileAttributeView;
import java.nio.file.attribute.PosixFileAttributes;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.GeneralSecurityException;
import java.security.PublicKey;
import java.security.SecureRandom;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/// The certificates of a cluster:
///
///     authority/ca.crt    the authority that signs them all; during a change the new one first
///     authority/ca.key    its private key, and a copy of its certificate, so that this file
///                         is all that disaster recovery needs
///     authority/link.crt  during a change only: the new authority, signed by the one before
///     n1/, n2/, admin/    credentials of each, see [dev.gamut.io.Credentials]
///
/// While the authority changes, all files name both, and new certificates come with the link. So a
/// host that has the old files accepts those with the new ones, and the other way round: files may
/// reach the hosts in any order.
public final class CertificateFolder {
  /// Below a local cluster's folder.
  public static final String NAME = "certificates";

  public static final int DAYS = 365;
  static final int DAYS_MAX = 3650;
  private static final String AUTHORITY = "authority";
  private static final String AUTHORITY_KEY = "ca.key";
  private static final String LINK = "link.crt";

  private final Path path;

  public CertificateFolder(Path path) {
    this.path = path;
  }

  /// A certificate that is there, and until when it is good.
  ///
  /// @param hosts of a node; else empty
  public record Held(String name, List<String> hosts, Path folder, Instant end) {
    public boolean isAuthority() {
      return name.equals(AUTHORITY);
    }

    /// Until it ends, the last one counted too; 0 or less once it has ended.
    public long days() {
      return Duration.between(Instant.now(), end).plusDays(1).toDays();
    }
  }

  /// Who signs, and whom hosts are to believe.
  ///
  /// @param believed the signer's certificate first
  /// @param links the signer's certificate by the authority before it, or none
  private record Authority(
      Identity signer, List<X509Certificate> believed, List<X509Certificate> links) {
    static Authority alone(Identity signer) {
      return new Authority(signer, List.of(signer.certificate()), List.of());
    }

    boolean isNew() {
      return believed.size() > 1;
    }

    PublicKey key() {
      return signer.certificate().getPublicKey();
    }
  }

  /// Makes all of it, or nothing.
  public static CertificateFolder create(Path folder, List<Holder> nodes, int days)
      throws IOException, InterruptedException {
    requireNew(folder);
    Path parent = folder.toAbsolutePath().resolveSibling(".");
    CertificateFolder draft = draft(parent);
    try (Keytool keytool = new Keytool()) {
      Authority authority = Authority.alone(keytool.create(AUTHORITY, statement()));
      draft.write(draft.path.resolve(AUTHORITY), authority);
      for (Holder holder :
          Stream.concat(nodes.stream(), Stream.of(Holder.ADMINISTRATOR)).toList()) {
        draft.issue(holder, days, authority, keytool);
      }
      Files.setPosixFilePermissions(draft.path, PosixFilePermissions.fromString("rwxr-xr-x"));
      Files.move(draft.path, folder, StandardCopyOption.ATOMIC_MOVE);
      DurableFile.sync(parent);
    } finally {
      Folders.delete(draft.path);
    }
    return new CertificateFolder(folder);
  }

  private static CertificateFolder draft(Path parent) throws IOException {
    try {
      Files.createDirectories(parent);
      return new CertificateFolder(Files.createTempDirectory(parent, ".new"));
    } catch (AccessDeniedException denied) {
      throw CommandException.unavailable(
          "no permission to write to " + parent.normalize(),
          "Specify another directory with --out.");
    }
  }

  private static void requireNew(Path folder) throws IOException {
    boolean isUsed = Files.exists(folder);
    if (Files.isDirectory(folder)) {
      try (Stream<Path> entries = Files.list(folder)) {
        isUsed = entries.findAny().isPresent();
      }
    }
    if (isUsed) {
      throw CommandException.refused(
          folder + " already exists",
          "To replace its certificates, run `gamut cert renew`. To create a separate set,"
              + " specify another directory with --out.");
    }
  }

  /// What an authority says of itself. Each has a name of its own, so that none is taken for
  /// another.
  private static Statement statement() {
    return new Statement(
        Text.format("Gamut authority %08x", new SecureRandom().nextInt()),
        DAYS_MAX,
        List.of("bc:critical=ca:true", "ku:critical=keyCertSign,cRLSign"));
  }

  /// The authority first, then the nodes in order, then the administrator.
  public List<Held> list() throws IOException {
    List<String> names = names();
    List<Held> held = new ArrayList<>(List.of(held(AUTHORITY, trusted().getFirst())));
    for (String name : names) {
      held.add(held(name, read(name, CERTIFICATE)));
    }
    return held;
  }

  private Held held(String name, X509Certificate certificate) {
    List<String> hosts = Holder.of(name, certificate).specifiedHosts();
    return new Held(name, hosts, path.resolve(name), certificate.getNotAfter().toInstant());
  }

  private X509Certificate read(String name, String file) throws IOException {
    try {
      return Pem.certificates(path.resolve(name, file)).getFirst();
    } catch (NoSuchFileException missing) {
      throw CommandException.refused(
          missing.getMessage() + " is missing",
          "Issue a new one: gamut cert renew --nodes "
              + (name.equals(Holder.ADMIN) ? name : name + "=HOST"));
    }
  }

  /// Whose folders are there: nodes in order, then the administrator.
  List<String> names() throws IOException {
    requireAuthority();
    try (Stream<Path> entries = Files.list(path)) {
      return entries
          .map(entry -> entry.getFileName().toString())
          .filter(name -> Holder.isOfNodes(name) || name.equals(Holder.ADMIN))
          .sorted(Comparator.comparingInt(String::length).thenComparing(Comparator.naturalOrder()))
          .toList();
    }
  }

  /// Returns [#names] and always the administrator, whose certificate needs no host.
  List<String> namesToRenew() throws IOException {
    return Stream.concat(names().stream(), Stream.of(Holder.ADMIN)).distinct().toList();
  }

  /// Who is there, as the certificates say.
  Holder holder(String name) throws IOException {
    return name.equals(Holder.ADMIN)
        ? Holder.ADMINISTRATOR
        : Holder.of(name, read(name, CERTIFICATE));
  }

  /// Returns the hosts of the existing certificate that one for this holder would not cover.
  List<String> hostsDroppedBy(Holder next) {
    try {
      return holder(next.name()).hosts().stream().filter(host -> !next.covers(host)).toList();
    } catch (IOException | CommandException | IllegalArgumentException _) {
      return List.of(); // Renewal also replaces missing and damaged certificates.
    }
  }

  /// Makes new keys and certificates for these.
  public void renew(Collection<Holder> holders, int days) throws IOException, InterruptedException {
    Authority authority = authority();
    try (Keytool keytool = new Keytool()) {
      for (Holder holder : holders) {
        issue(holder, days, authority, keytool);
      }
    }
  }

  /// Replaces the authority by a new one, and believes both until [#retire].
  void changeAuthority(int days) throws IOException, InterruptedException {
    Authority before = authority();
    if (before.isNew()) {
      throw CommandException.refused(
          "a CA rotation is already in progress",
          "When all hosts and applications have the new files, finish it with `gamut cert"
              + " retire`.");
    }
    List<Holder> holders = new ArrayList<>();
    for (String name : namesToRenew()) {
      holders.add(holder(name));
    }
    try (Keytool keytool = new Keytool()) {
      Identity signer = keytool.create(AUTHORITY, statement());
      X509Certificate link = keytool.sign(signer, statement(), before.signer());
      List<X509Certificate> believed = new ArrayList<>(List.of(signer.certificate()));
      believed.addAll(before.believed());
      Authority authority = new Authority(signer, believed, List.of(link));
      replace(authority);
      for (Holder holder : holders) {
        issue(holder, days, authority, keytool);
      }
    }
  }

  /// Ends a change of the authority: the one before is believed no more.
  void retire() throws IOException {
    Authority both = authority();
    if (!both.isNew()) {
      throw CommandException.refused(
          "there is no previous CA to retire",
          "Start a CA rotation with `gamut cert renew --rotate-ca`.");
    }
    List<String> names = names();
    for (String name : names) {
      if (!isSigned(read(name, CERTIFICATE), both)) {
        throw CommandException.refused(
            name + " still has a certificate signed by the CA that would be retired",
            "Renew it first, and copy it to its host: gamut cert renew --nodes " + name);
      }
    }
    Authority authority = Authority.alone(both.signer());
    for (String name : names) {
      Path folder = path.resolve(name);
      write(folder.resolve(CERTIFICATE), Pem.of(List.of(read(name, CERTIFICATE))), false);
      write(folder.resolve(AUTHORITIES), Pem.of(authority.believed()), false);
    }
    replace(authority);
  }

  private void issue(Holder holder, int days, Authority authority, Keytool keytool)
      throws IOException, InterruptedException {
    Instant end = authority.signer().certificate().getNotAfter().toInstant();
    int daysLeft = (int) Duration.between(Instant.now(), end).toDays();
    if (daysLeft < 1) {
      throw CommandException.refused(
          "the CA expired on " + end, "Create a new CA: gamut cert renew --rotate-ca");
    }
    Identity made =
        keytool.create(
            holder.name(), holder.statement(Math.min(days, daysLeft)), authority.signer());
    Path folder = path.resolve(holder.name());
    Files.createDirectories(folder);
    List<X509Certificate> chain = new ArrayList<>(List.of(made.certificate()));
    chain.addAll(authority.links());
    write(folder.resolve(AUTHORITIES), Pem.of(authority.believed()), false);
    write(folder.resolve(KEY), Pem.of(made.key()), true);
    write(folder.resolve(CERTIFICATE), Pem.of(chain), false);
  }

  private static boolean isSigned(X509Certificate certificate, Authority authority) {
    try {
      certificate.verify(authority.key());
      return true;
    } catch (GeneralSecurityException _) {
      return false;
    }
  }

  private void requireAuthority() throws IOException {
    Path current = path.resolve(AUTHORITY);
    Path before = before();
    if (!Files.exists(current) && Files.exists(before)) {
      // A command ended between the two steps of [#replace].
      Files.move(before, current);
    }
    if (Files.exists(current) && !Files.isExecutable(current)) {
      throw new AccessDeniedException(current.toString());
    }
    if (Files.exists(current.resolve(AUTHORITIES))) {
      return;
    }
    Path key = current.resolve(AUTHORITY_KEY);
    if (!Files.exists(key)) {
      throw CommandException.refused(
          "no certificates found in " + path,
          "Specify their directory, or create them with `gamut cert create`.");
    }
    if (Pem.certificatesAfterKey(key).isEmpty()) {
      throw CommandException.refused(
          current.resolve(AUTHORITIES) + " is missing, and " + key + " has no copy of it",
          "Copy ca.crt from the credentials of any node, user or application. If no copy is left,"
              + " create a new CA with `gamut cert create`; the tokens of users remain valid.");
    }
  }

  /// Returns the trusted CA certificates, the signer's first.
  private List<X509Certificate> trusted() throws IOException {
    Path file = path.resolve(AUTHORITY, AUTHORITIES);
    return Files.exists(file)
        ? Pem.certificates(file)
        : Pem.certificatesAfterKey(path.resolve(AUTHORITY, AUTHORITY_KEY));
  }

  private Authority authority() throws IOException {
    requireAuthority();
    Path folder = path.resolve(AUTHORITY);
    List<X509Certificate> believed = trusted();
    Path key = folder.resolve(AUTHORITY_KEY);
    if (!Files.exists(key)) {
      throw CommandException.refused(
          key + " is missing, so no certificate can be signed",
          "Restore it from where you store it. If it is lost, see"
              + " docs/how-to/operate/security.md.");
    }
    X509Certificate own = believed.getFirst();
    Identity signer = new Identity(Pem.key(key, own.getPublicKey()), own);
    if (!signer.isWhole()) {
      throw CommandException.refused(
          key + " does not match the ca.crt in the same directory",
          "Restore both files from the same copy.");
    }
    Path link = folder.resolve(LINK);
    return new Authority(signer, believed, Files.exists(link) ? Pem.certificates(link) : List.of());
  }

  private Path before() {
    return path.resolve(AUTHORITY + ".before");
  }

  /// In two steps after which nothing is lost: its key and certificate belong together.
  private void replace(Authority authority) throws IOException {
    Path draft = path.resolve(AUTHORITY + ".new");
    Folders.delete(draft);
    Folders.delete(before());
    write(draft, authority);
    Files.move(path.resolve(AUTHORITY), before());
    Files.move(draft, path.resolve(AUTHORITY));
    Folders.delete(before());
  }

  private void write(Path folder, Authority authority) throws IOException {
    Files.createDirectory(
        folder, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
    Identity signer = authority.signer();
    write(
        folder.resolve(AUTHORITY_KEY),
        Pem.of(signer.key()) + Pem.of(List.of(signer.certificate())),
        true);
    write(folder.resolve(AUTHORITIES), Pem.of(authority.believed()), false);
    if (!authority.links().isEmpty()) {
      write(folder.resolve(LINK), Pem.of(authority.links()), false);
    }
  }

  /// In one step. A file that was there keeps its owner and who may read it: the command may be run
  /// by root, and the node by somebody else.
  private static void write(Path file, String text, boolean isSecret) throws IOException {
    Path draft = file.resolveSibling("." + file.getFileName() + ".new");
    Files.deleteIfExists(draft);
    Files.createFile(
        draft,
        PosixFilePermissions.asFileAttribute(
            PosixFilePermissions.fromString(isSecret ? "rw-------" : "rw-r--r--")));
    if (Files.exists(file)) {
      PosixFileAttributes known = Files.readAttributes(file, PosixFileAttributes.class);
      PosixFileAttributeView view = Files.getFileAttributeView(draft, PosixFileAttributeView.class);
      view.setPermissions(known.permissions());
      if (!view.readAttributes().owner().equals(known.owner())) {
        view.setGroup(known.group());
        view.setOwner(known.owner());
      }
    }
    Files.writeString(draft, text);
    DurableFile.sync(draft);
    Files.move(draft, file, StandardCopyOption.ATOMIC_MOVE);
  }
}
