package dev.gamut.cli.certificate;

import dev.gamut.admin.SuggestedCommandSuffix;
import dev.gamut.base.JsonFields;
import dev.gamut.base.NameSuggestions;
import dev.gamut.base.Text;
import dev.gamut.cli.CommandException;
import dev.gamut.cli.DataOptions;
import dev.gamut.cli.ExitCode;
import dev.gamut.cli.OutputOptions;
import dev.gamut.cli.certificate.CertificateFolder.Held;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/// `gamut cert`.
@Command(
    name = "cert",
    description = "Manage the TLS certificates of nodes and administrators.",
    synopsisSubcommandLabel = "COMMAND",
    subcommands = {
      CertCommand.CreateCommand.class,
      CertCommand.ListCommand.class,
      CertCommand.RenewCommand.class,
      CertCommand.RetireCommand.class
    })
public final class CertCommand implements Runnable {
  @Spec private CommandSpec spec = CommandSpec.create();

  @Override
  public void run() {
    throw new ParameterException(spec.commandLine(), "no cert command is specified");
  }

  /// What nodes do with new files.
  private static final String READ_AGAIN =
      "Nodes use new files for new connections, without a restart.";

  private static void requireDays(int days) {
    if (days < 1 || days > CertificateFolder.DAYS_MAX) {
      throw CommandException.usage(
          Text.format("--days is %d, but must be from 1 to %d", days, CertificateFolder.DAYS_MAX),
          "Omit it for a validity of one year.");
    }
  }

  @Command(
      name = "create",
      description = {
        "Create the certificates for a new cluster on several hosts.",
        "",
        "Creates a certificate authority (CA), which signs all other certificates, and a"
            + " directory for each node and for the administrator. For a local cluster,"
            + " `gamut local up --secure` does this automatically."
      },
      footer = {
        "",
        "Examples:",
        "  gamut cert create --nodes db1.internal,db2.internal,db3.internal",
        "  gamut cert create --shared --nodes '*.db.internal,db.example.com'",
        "",
        "Exit codes: 0 created; 1 the directory already exists; 2 usage; 4 the directory is"
            + " not writable."
      })
  static final class CreateCommand implements Callable<Integer> {
    @Mixin private OutputOptions output = new OutputOptions();

    @Option(
        names = "--nodes",
        paramLabel = "HOST",
        split = ",",
        required = true,
        description = "The host names or IP addresses of nodes 1, 2 and so on.")
    private List<String> nodes = new ArrayList<>();

    @Option(
        names = "--shared",
        description =
            "Create one certificate for all nodes, in the directory 'node'. It is valid for"
                + " all hosts of --nodes, which may include wildcards, and for any node ID.")
    private boolean isShared;

    @Option(
        names = "--out",
        paramLabel = "DIR",
        description = "The directory to create. Default: certificates.")
    private Path folder = Path.of(CertificateFolder.NAME);

    @Option(
        names = "--days",
        paramLabel = "DAYS",
        description =
            "Validity in days, 1 to 3650. Default: 365. Apple systems reject server"
                + " certificates that are valid for more than 825 days. The CA is valid for 10"
                + " years.")
    private int days = CertificateFolder.DAYS;

    @Override
    public Integer call() throws IOException, InterruptedException {
      requireDays(days);
      List<Holder> holders = isShared ? List.of(Holder.shared(nodes)) : Holder.nodes(nodes);
      CertificateFolder made = CertificateFolder.create(folder, holders, days);
      CertificateView.say(
          output,
          made,
          Text.format(
              """
              Next steps:
                1. Copy each node's files to its host, readable by the user that runs the node.
                   Specify their directory with gamut serve --tls, or in node.json:
                   "tls": {"directory": "/etc/gamut/tls"}
                2. Connect to the cluster: gamut status --server HOST:7400 --credentials %s
                3. Store %s where only you can read it, and not on any of these hosts.\
              """,
              folder.resolve(Holder.ADMIN), folder.resolve("authority")));
      return ExitCode.DONE.code();
    }
  }

  /// A command about certificates that are there.
  abstract static class OfFolder implements Callable<Integer> {
    @Mixin OutputOptions output = new OutputOptions();
    @Mixin private DataOptions data = new DataOptions();

    @Parameters(
        arity = "0..1",
        paramLabel = "DIR",
        description =
            "The certificate directory. Default: ./certificates if it exists, otherwise"
                + " that of the local cluster.")
    private @Nullable Path folder;

    abstract void run(CertificateFolder certificates) throws IOException, InterruptedException;

    @Override
    public final Integer call() throws IOException, InterruptedException {
      run(new CertificateFolder(folder()));
      return ExitCode.DONE.code();
    }

    Path folder() {
      Path here = Path.of(CertificateFolder.NAME);
      Path ofCluster = data.directory().resolve(CertificateFolder.NAME);
      if (folder != null) {
        return folder;
      }
      return data.isDefault() && (Files.exists(here) || !Files.exists(ofCluster))
          ? here
          : ofCluster;
    }
  }

  @Command(
      name = "list",
      description = "List the certificates and their expiration dates.",
      footer = {
        "",
        "Examples:",
        "  gamut cert list",
        "  gamut cert list --output json",
        "",
        "Exit codes: 0 success; 1 no certificates found."
      })
  static final class ListCommand extends OfFolder {
    @Override
    void run(CertificateFolder certificates) throws IOException {
      CertificateView.say(output, certificates, "");
    }
  }

  @Command(
      name = "renew",
      description = {
        "Replace the existing keys and certificates with new ones.",
        "",
        "Only the CA is needed: missing certificates are issued too, for admin and for each node"
            + " that is specified with its host.",
        "",
        "With --rotate-ca, the CA is also rotated, without downtime: both the old and the"
            + " new CA are trusted until `gamut cert retire`. You can copy the files to the hosts"
            + " in any order. Replace your stored copy of authority/ca.key afterward."
      },
      footer = {
        "",
        "Examples:",
        "  gamut cert renew",
        "  gamut cert renew --nodes n2,admin",
        "  gamut cert renew --nodes n2=db9.internal  # n2 has moved to another host",
        "  gamut cert renew --nodes n1=db1.internal,admin  # from authority/ca.key alone",
        "  gamut cert renew --nodes node=db1,node=db2  # one certificate for all nodes",
        "  gamut cert renew --rotate-ca",
        "",
        "Exit codes: 0 renewed; 1 no certificates found, or some of their files are"
            + " missing; 2 usage, or a file cannot be read; 4 a file cannot be written."
      })
  static final class RenewCommand extends OfFolder {
    @Option(
        names = "--nodes",
        paramLabel = "NODE[=HOST]",
        split = ",",
        description = "Renew only these certificates, such as n2 or admin. Default: all.")
    private List<String> nodes = new ArrayList<>();

    @Option(names = "--rotate-ca", description = "Rotate the CA and renew all certificates.")
    private boolean authority;

    @Option(
        names = "--days",
        paramLabel = "DAYS",
        description =
            "Validity of the new certificates in days, 1 to 3650. Default: 365. Apple"
                + " systems reject server certificates that are valid for more than 825 days.")
    private int days = CertificateFolder.DAYS;

    @Override
    void run(CertificateFolder certificates) throws IOException, InterruptedException {
      requireDays(days);
      if (authority && !nodes.isEmpty()) {
        throw CommandException.usage(
            "--rotate-ca renews all certificates and cannot be combined with --nodes",
            "Specify only one of them.");
      }
      if (authority) {
        certificates.changeAuthority(days);
        CertificateView.say(
            output,
            certificates,
            Text.format(
                """
                Both the new and the previous CA are now trusted. Next steps:
                  1. Replace your stored copy of %s. Disaster recovery needs the new key.
                  2. Copy the nodes' files to their hosts, in any order. %s
                  3. Copy ca.crt into the credentials directories of applications and users.
                  4. When all of them have the new files, run: gamut cert retire %s\
                """,
                folder().resolve("authority", "ca.key"),
                READ_AGAIN,
                SuggestedCommandSuffix.quoted(folder().toString())));
        return;
      }
      Collection<Holder> holders = chosen(certificates);
      List<String> warnings = new ArrayList<>();
      for (Holder holder : holders) {
        String dropped = String.join(", ", certificates.hostsDroppedBy(holder));
        if (!dropped.isEmpty()) {
          warnings.add(
              Text.format(
                  "certificate '%s' no longer covers %s: --nodes replaces its hosts",
                  holder.name(), dropped));
        }
      }
      certificates.renew(holders, days);
      CertificateView.say(
          output,
          certificates,
          "If the nodes run on other hosts, copy the new files there. " + READ_AGAIN,
          warnings);
    }

    private Collection<Holder> chosen(CertificateFolder certificates) throws IOException {
      List<String> known = certificates.namesToRenew();
      Map<String, Holder> chosen = new LinkedHashMap<>();
      for (String typed : nodes.isEmpty() ? known : nodes) {
        String[] parts = typed.strip().split("=", 2);
        String name = parts[0].matches("[0-9]+") ? "n" + parts[0] : parts[0];
        if (parts.length == 2 && name.equals(Holder.SHARED)) {
          List<String> hosts = new ArrayList<>();
          if (chosen.containsKey(name)) {
            hosts.addAll(chosen.get(name).hosts());
          }
          hosts.add(parts[1]);
          chosen.put(name, Holder.shared(hosts));
        } else if (parts.length == 2 && Holder.isOfNodes(name)) {
          chosen.put(name, new Holder(name, List.of(Holder.host(parts[1]))));
        } else if (known.contains(name)) {
          chosen.put(name, certificates.holder(name));
        } else {
          throw CommandException.refused(
              "no certificate found for '" + typed + "'" + NameSuggestions.hint(name, known),
              "Existing certificates: "
                  + String.join(", ", known)
                  + ". For any other node, specify its host, as in n2=db2.internal.");
        }
      }
      return chosen.values();
    }
  }

  @Command(
      name = "retire",
      description = {
        "Remove the previous CA from the trust bundle after a CA rotation.",
        "",
        "Run this only after all hosts and applications have the files created by `gamut"
            + " cert renew --rotate-ca`. Connections from those that do not are rejected"
            + " afterward."
      },
      footer = {
        "",
        "Example:",
        "  gamut cert retire",
        "",
        "Exit codes: 0 retired; 1 there is no previous CA, or a certificate still depends"
            + " on it."
      })
  static final class RetireCommand extends OfFolder {
    @Override
    void run(CertificateFolder certificates) throws IOException {
      certificates.retire();
      CertificateView.say(
          output,
          certificates,
          "Copy ca.crt and tls.crt to the hosts again, in any order. " + READ_AGAIN);
    }
  }

  /// Certificates for people and for programs.
  static final class CertificateView {
    private static final DateTimeFormatter DAY =
        DateTimeFormatter.ofPattern("yyyy-MM-dd", Locale.ROOT).withZone(ZoneId.systemDefault());

    private CertificateView() {}

    /// @param next what to do then; may be empty
    static void say(OutputOptions output, CertificateFolder certificates, String next)
        throws IOException {
      say(output, certificates, next, List.of());
    }

    static void say(
        OutputOptions output, CertificateFolder certificates, String next, List<String> warnings)
        throws IOException {
      List<String> lines = new ArrayList<>();
      List<Map<String, Object>> all = new ArrayList<>();
      List<Held> held = certificates.list();
      int width =
          held.stream().mapToInt(each -> String.join(",", each.hosts()).length()).max().orElse(0);
      for (Held each : held) {
        String hosts = String.join(",", each.hosts());
        String padded = hosts + " ".repeat(width - hosts.length());
        String days = each.days() < 1 ? "ended" : Text.format("%d days", each.days());
        lines.add(
            Text.format(
                "%-9s  %s  until %s, %s", each.name(), padded, DAY.format(each.end()), days));
        all.add(
            JsonFields.of(
                "name",
                each.name(),
                "host",
                hosts.isEmpty() ? JsonFields.NONE : each.hosts().getFirst(),
                "hosts",
                hosts.isEmpty() ? JsonFields.NONE : each.hosts(),
                "folder",
                each.folder().toString(),
                "ends",
                each.end().toString()));
      }
      if (!next.isEmpty()) {
        lines.add(next);
      }
      output.sayDone(String.join("\n", lines), Map.of("certificates", all), warnings);
    }
  }
}
