package dev.gamut.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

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
    "repair status carts, repair carts"
  })
  void otherSpellingsReachTheSameCommand(String typed, String expected) {
    assertOrder(expected, typed);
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
