package dev.gamut.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.PrintWriter;
import java.io.Writer;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class CommandResolverTest {
  private static void assertOrder(String expected, String typed) {
    assertEquals(expected, String.join(" ", CommandResolver.resolve(typed.split(" "))));
  }

  @Test
  void optionsMayStandBeforeTheCommand() {
    assertOrder("put --data x t k v", "--data x put t k v");
    assertOrder("status --output json", "--output json status");
    assertOrder("table list -o=json --data=x", "-o=json table --data=x list");
    assertOrder("get --help", "--help get");
    assertOrder("get --priority batch t k", "--priority batch get t k");
  }

  @Test
  void whatStandsAfterTheCommandStaysAsItIs() {
    assertOrder("put t put --output json", "put t put --output json");
    assertOrder("scan --limit 2 cities", "scan --limit 2 cities");
    assertOrder("table --data x", "table --data x");
    assertOrder("--data", "--data");
  }

  @ParameterizedTest
  @CsvSource({
    "backup /b orders, backup create /b orders",
    "backup backups stock orders, backup create backups stock orders",
    "backup src, backup create src",
    "backup 2026-12-22, backup create 2026-12-22",
    "backup --verify size ./status list, backup create --verify size ./status list",
    "backup -- list, backup create -- list",
    "backup --key-file k list /b, backup list --key-file k /b",
    "backup help, backup --help",
    "backup schedule remove, backup schedule drop",
    "restore --data d list, restore --data d --list",
    "restore abandon orders, restore --abandon orders",
    "lock list -o json, locks -o json",
    "locks list, locks",
    "lock release nightly --token 4, locks release nightly --token 4",
    "user delete ann, user drop ann",
    "flag get remove, flag show remove",
    "flag --data d remove get, flag drop --data d get",
    "node drop n2, node remove n2",
    "repair status carts, repair carts",
    "repair show carts, repair carts",
    "flag create sale on, flag set sale on",
    "flag alter sale off, flag set sale off",
    "backup schedule create --to /b, backup schedule set --to /b",
    "backup schedule list, backup schedule show",
    "backup --key-file k show /b, backup list --key-file k /b",
    "restore show, restore --list",
    "restore undo orders --again, restore --undo orders --again",
    "restore undo --again orders --data d carts, restore --undo orders carts --again --data d",
    "restore abandon --data d orders, restore --abandon orders --data d",
    "restore undo --help, restore --undo --help",
    "node create --host db4, node add --host db4",
    "index show cities, index list cities",
    "local status --all, status --all",
    "losses list events k, losses events k",
    "conflicts restore carts k --overwrite, conflicts carts --restore k --overwrite",
    "put t k v -- --expect, put t k v -- --expect"
  })
  void otherSpellingsReachTheSameCommand(String typed, String expected) {
    assertOrder(expected, typed);
  }

  @ParameterizedTest
  @CsvSource({
    "put t k v --expect 1 --bytes, put t k v --if-value 1 --text",
    "update t k --expect=a=b, update t k --if-value=a=b",
    "delete t k --expect 1, delete t k --if-value 1",
    "table alter t --back, table alter t --revert",
    "repair t --status, repair t --quiet",
    "cert renew --authority, cert renew --rotate-ca",
    "restore --backup list /b t, restore --backup-id list /b t",
    "backup cat /b t --backup 1, backup cat /b t --backup-id 1",
    "backup --key-file k check /b --backup 1, backup check --key-file k /b --backup-id 1",
    "sql --backup /b --id 1, sql --backup-location /b --backup-id 1",
    "user create ann --backup, user create ann --backup-role",
    "user alter ann --backup, user alter ann --backup-role",
    "user grant ann --backup, user grant ann --backup-role",
    "user revoke ann --backup, user revoke ann --backup-role"
  })
  void anAliasOfAnOptionIsAcceptedButNotListed(String typed, String standard) {
    assertOrder(standard, typed);
    String[] arguments = standard.split(" ");
    PrintWriter nowhere = new PrintWriter(Writer.nullWriter());
    var parsed = Main.commandLine(nowhere, nowhere, arguments).parseArgs(arguments);
    String page = parsed.asCommandLineList().getLast().getUsageMessage();
    String help = page.split("Also accepted: ", 2)[0];
    Stream.of(typed.split("[ =]"))
        .filter(word -> word.startsWith("--") && !List.of(standard.split("[ =]")).contains(word))
        .forEach(alias -> assertFalse(help.matches("(?s).*" + alias + "(?![\\w-]).*"), alias));
  }

  @ParameterizedTest
  @CsvSource({
    "up, local up",
    "locks, lock list",
    "locks release, lock release",
    "repair, repair status"
  })
  void helpShowsTheStandardName(String alias, String standard) {
    Run help = Run.gamut((alias + " --help").split(" "));
    assertTrue(help.out().startsWith("Usage: gamut " + standard + " "), help.out());
    assertEquals(help, Run.gamut((standard + " --help").split(" ")));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "backup create status",
        "restore --abandon orders list",
        "restore /b list",
        "lock list -- true",
        "lock release ./deploy.sh",
        "lock release make all",
        "lock release --no-wait true",
        "lock nightly true",
        "lock nightly list",
        "repair status"
      })
  void anUnambiguousOperandMayBeAnyWord(String typed) {
    assertOrder(typed, typed);
  }

  @ParameterizedTest
  @CsvSource({
    "backup status, gamut backup schedule show",
    "backup schedule off, gamut backup schedule drop",
    "backup --full --key-file k now, gamut backup create now",
    "backup lsit /b, mean \"list\"",
    "backup LIST /b, mean \"list\"",
    "backup verify /b, mean \"check\"",
    "backup list-backups, unknown command",
    "backup schedule alter --keep 7d, set it again with all its options",
    "restrat n1, mean \"local restart\"",
    "backup schedule status, mean \"show\"",
    "restore status, mean \"list\"",
    "restore cancel orders, mean \"abandon\"",
    "lock status true, mean \"list\"",
    "lock relase true, mean \"release\"",
    "lock release true, is ambiguous",
    "elect status true, gamut lock list",
    "locks unlock nightly, mean \"release\"",
    "table --data d delete stock, mean \"drop\"",
    "--data d stauts, mean \"status\"",
    "create table stock, mean \"table create\"",
    "set stock apples 3, gamut put"
  })
  void aGuessedSubcommandIsRejectedWithASuggestion(String typed, String suggestion) {
    Run run = Run.gamut(typed.split(" "));
    assertEquals(ExitCode.USAGE.code(), run.exit(), run.err());
    assertTrue(run.err().contains(suggestion), run.err());
  }

  @Test
  void versionIsACommandToo() {
    assertEquals(Run.gamut("--version"), Run.gamut("version"));
  }

  @Test
  void helpIsACommandToo() {
    assertEquals(Run.gamut("put", "--help"), Run.gamut("help", "put"));
    assertEquals(Run.gamut("table", "create", "--help"), Run.gamut("help", "table", "create"));
    assertEquals(Run.gamut("--help"), Run.gamut("help"));
    assertTrue(Run.gamut("help", "putt").err().contains("did you mean \"put\"?"));
  }
}
