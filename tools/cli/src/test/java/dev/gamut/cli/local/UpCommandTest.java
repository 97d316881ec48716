package dev.gamut.cli.local;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.cli.CommandException;
import dev.gamut.cli.ExitCode;
import dev.gamut.server.config.ConfigException;
import dev.gamut.server.config.MemberAddress;
import dev.gamut.server.config.SiteLinksFile;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

/// What `up` refuses before it starts anything.
final class UpCommandTest {
  @TempDir private Path folder = Path.of("replaced");

  private CommandException refused(String... more) {
    UpCommand command = new UpCommand();
    CommandLine line = new CommandLine(command);
    line.parseArgs("--data", folder.toString());
    String[] arguments = new String[more.length + 2];
    arguments[0] = "--data";
    arguments[1] = folder.toString();
    System.arraycopy(more, 0, arguments, 2, more.length);
    line.parseArgs(arguments);
    return assertThrows(CommandException.class, command::call);
  }

  @Test
  void aFolderOfSomebodyElseStaysAsItIs() throws IOException {
    Files.writeString(folder.resolve("thesis.tex"), "");
    CommandException refused = refused();
    assertEquals(ExitCode.REFUSED, refused.exit());
    assertEquals(
        folder + " is not a cluster directory: it contains thesis.tex but no cluster.json",
        refused.text());
    assertTrue(Files.exists(folder.resolve("thesis.tex")));
  }

  @Test
  void aFileIsNoFolder() throws IOException {
    Path file = folder.resolve("file");
    Files.writeString(file, "");
    folder = file;
    CommandException refused = refused();
    assertEquals(ExitCode.REFUSED, refused.exit());
    assertEquals(file + " is a file, not a directory", refused.text());
  }

  @Test
  void flagsOutOfTheirRangeMakeNothing() {
    folder = folder.resolve("fresh");
    record Wrong(String flag, String value, String message) {}
    for (Wrong wrong :
        List.of(
            new Wrong("--nodes", "0", "--nodes is 0, but must be from 1 to 32"),
            new Wrong("--nodes", "99", "--nodes is 99, but must be from 1 to 32"),
            new Wrong("--loops", "0", "--loops is 0, but must be from 1 to 64"),
            new Wrong("--memory", "1", "--memory is 1, but must be from 64 to 1048576"),
            new Wrong("--port", "70000", "port of n1 is 70000, but must be from 1 to 65535"))) {
      CommandException refused = refused(wrong.flag(), wrong.value());
      assertEquals(ExitCode.USAGE, refused.exit());
      assertEquals(wrong.message(), refused.text());
      assertFalse(Files.exists(folder));
    }
  }

  @Test
  void aTakenPortIsNamedAndMakesNothing() throws IOException {
    folder = folder.resolve("fresh");
    int first = ScratchCluster.freePorts(2);
    try (ServerSocket stranger = new ServerSocket(first, 1, InetAddress.getLoopbackAddress())) {
      String port = Integer.toString(stranger.getLocalPort());
      CommandException refused = refused("--nodes", "1", "--port", port);
      assertEquals(ExitCode.UNAVAILABLE, refused.exit());
      assertEquals("another process is listening on port " + port + " (n1)", refused.text());
      assertFalse(Files.exists(folder));
    }
  }

  @Test
  void aClusterFileThatCannotBeReadIsNamedAndStaysAsItIs() throws IOException {
    Path file = folder.resolve("cluster.json");
    for (byte[] content :
        List.of(
            "{\"format\":1".getBytes(StandardCharsets.UTF_8),
            "{\"format\":9}".getBytes(StandardCharsets.UTF_8),
            "[]".getBytes(StandardCharsets.UTF_8),
            new byte[] {(byte) 0xff, 1})) {
      Files.write(file, content);
      UpCommand command = new UpCommand();
      new CommandLine(command).parseArgs("--data", folder.toString());
      IOException unreadable = assertThrows(ConfigException.class, command::call);
      String message = String.valueOf(unreadable.getMessage());
      assertTrue(message.startsWith(file + ": "), message);
      assertFalse(message.contains("REDACTED"), message);
      assertEquals(content.length, Files.size(file));
    }
  }

  @Test
  void fewerNodesThanTheClusterHasAreRefused() throws IOException {
    new ClusterFile("00c0ffee00c0ffee", ClusterFile.membersFrom(7400, 5), 1, 256).write(folder);
    CommandException refused = refused("--nodes", "3");
    assertEquals(ExitCode.REFUSED, refused.exit());
    assertEquals(folder + " contains a cluster of 5 nodes, which is more than 3", refused.text());
    String remedy = String.valueOf(refused.remedy());
    assertTrue(remedy.contains("gamut node drain n5 --data " + folder), remedy);
  }

  @Test
  void anotherPortThanTheClusterHasIsRefused() throws IOException {
    new ClusterFile("00c0ffee00c0ffee", ClusterFile.membersFrom(7400, 3), 1, 256).write(folder);
    CommandException refused = refused("--port", "7500");
    assertEquals(ExitCode.REFUSED, refused.exit());
    assertEquals(
        folder + " contains a cluster of 3 nodes that starts at port 7400", refused.text());
  }

  @Test
  void aNumberOfLoopsThatIsNotAMultipleIsRefused() throws IOException {
    new ClusterFile("00c0ffee00c0ffee", ClusterFile.membersFrom(7400, 3), 2, 256).write(folder);
    CommandException refused = refused("--loops", "3");
    assertEquals(ExitCode.REFUSED, refused.exit());
    assertEquals(
        "the nodes in " + folder + " have 2 event loops, which can only be multiplied",
        refused.text());
  }

  @Test
  void portsThatDoNotExistAreWrongUsage() {
    CommandException refused = refused("--port", "65535");
    assertEquals(ExitCode.USAGE, refused.exit());
    assertEquals("httpPort of n1 is 65536, but must be from 1 to 65535", refused.text());
  }

  @Test
  void sitesAndLatenciesThatCannotBeAreWrongUsage() {
    folder = folder.resolve("fresh");
    record Wrong(List<String> flags, String message) {}
    for (Wrong wrong :
        List.of(
            new Wrong(
                List.of("--nodes", "2", "--sites", "eu,us,asia"),
                "--sites lists 3 sites for 2 nodes"),
            new Wrong(
                List.of("--sites", "eu,u s"),
                "--sites: n4 has the invalid site 'u s': use up to 63 letters,"
                    + " digits, dots, hyphens"
                    + " and underscores, starting with a letter or digit"),
            new Wrong(List.of("--sites", "eu,eu"), "--sites lists 2 sites for 6 nodes"),
            new Wrong(
                List.of("--sites", "eu,us", "--site-latency", "eu-su=80ms"),
                "--site-latency: 'eu-su' is not a pair of sites"),
            new Wrong(
                List.of("--sites", "eu,us", "--site-latency", "eu-us=80"),
                "--site-latency is 'eu-us=80', but must have the form eu-us=80ms"),
            new Wrong(
                List.of("--site-latency", "eu-us=80ms"),
                "--site-latency: 'eu-us' is not a pair of sites"))) {
      CommandException refused = refused(wrong.flags().toArray(String[]::new));
      assertEquals(ExitCode.USAGE, refused.exit());
      assertEquals(wrong.message(), refused.text());
      assertFalse(Files.exists(folder));
    }
  }

  @Test
  void aClusterKeepsItsSites() throws IOException {
    List<MemberAddress> members =
        MemberAddress.divide(ClusterFile.membersFrom(7400, 3), List.of("eu", "us"));
    new ClusterFile("00c0ffee00c0ffee", members, 1, 256).write(folder);
    CommandException refused = refused("--sites", "us,eu");
    assertEquals(ExitCode.REFUSED, refused.exit());
    assertEquals(folder + " contains a cluster with the sites eu, us", refused.text());
  }

  @Test
  void theNodesAreDividedAmongTheSitesInOrder() {
    List<MemberAddress> members = ClusterFile.membersFrom(7400, 7);
    assertEquals(
        List.of("eu", "eu", "eu", "eu", "us", "us", "us"),
        MemberAddress.divide(members, List.of("eu", "us")).stream()
            .map(MemberAddress::site)
            .toList());
    assertEquals(
        List.of("a", "a", "a", "b", "b", "c", "c"),
        MemberAddress.divide(members, List.of("a", "b", "c")).stream()
            .map(MemberAddress::site)
            .toList());
  }

  @Test
  void sitesWithHyphensAreFoundInAPair() {
    List<String> sites = List.of("us-east-1", "us", "eu-west");
    assertEquals(
        List.of(
            new SiteLinksFile.Link("eu-west", "us-east-1", 75, false),
            new SiteLinksFile.Link("us", "eu-west", 80, false)),
        SiteLinkOptions.parse(List.of("eu-west-us-east-1=75ms", "us-eu-west=80ms"), sites));
  }

  @Test
  void aCutEndsWhenAllNodesAreStartedAnew() throws IOException {
    SiteLinksFile cut = new SiteLinksFile(List.of(new SiteLinksFile.Link("eu", "us", 80, true)));
    cut.write(folder);
    SiteLinkOptions.write(folder, List.of(), false);
    assertEquals(cut, SiteLinksFile.read(folder));
    SiteLinksFile.Link faster = new SiteLinksFile.Link("us", "eu", 20, false);
    SiteLinkOptions.write(folder, List.of(faster), false);
    assertEquals(List.of(faster.withCut(true)), SiteLinksFile.read(folder).links());
    SiteLinkOptions.write(folder, List.of(), true);
    assertEquals(List.of(faster), SiteLinksFile.read(folder).links());
  }
}
