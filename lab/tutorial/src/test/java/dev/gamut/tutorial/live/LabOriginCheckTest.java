package dev.gamut.tutorial.live;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;

import dev.gamut.tutorial.live.LabOriginCheck.Caller;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class LabOriginCheckTest {
  private static final String OWN = "127.0.0.1:7480";

  private final LabOriginCheck guard = new LabOriginCheck("secret", 7480);

  @ParameterizedTest
  @ValueSource(strings = {OWN, "localhost:7480", "LocalHost:7480", "[::1]:7480"})
  void theLabsOwnPagesAreLetThrough(String host) {
    assertNull(guard.refusal(new Caller(host, null, "secret"), true));
    assertNull(guard.refusal(new Caller(host, "http://localhost:7480", "secret"), true));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"127.0.0.1", "127.0.0.1:7481", "lab.example.com:7480", "127.0.0.1.example:7480"})
  void otherHostNamesAreRefused(String host) {
    assertNotNull(guard.refusal(new Caller(host, null, "secret"), true));
    assertNotNull(guard.refusal(new Caller(host, null, null), false));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"https://example.com", "null", "http://127.0.0.1:8080", "https://127.0.0.1:7480"})
  void pagesOfOthersAreRefused(String origin) {
    assertNotNull(guard.refusal(new Caller(OWN, origin, "secret"), true));
    assertNotNull(guard.refusal(new Caller(OWN, origin, null), false));
  }

  @Test
  void theKeyIsWantedForAllButThePages() {
    assertNull(guard.refusal(new Caller(OWN, null, null), false));
    assertNotNull(guard.refusal(new Caller(OWN, null, null), true));
    assertNotNull(guard.refusal(new Caller(OWN, null, ""), true));
    assertNotNull(guard.refusal(new Caller(OWN, null, "secret2"), true));
    assertNotNull(guard.refusal(new Caller(null, null, "secret"), true));
  }

  @Test
  void eachLabHasAKeyOfItsOwn() {
    LabOriginCheck one = LabOriginCheck.create(7480);
    assertNotEquals(one.key(), LabOriginCheck.create(7480).key());
    assertEquals("http://127.0.0.1:7480/console/#lab=" + one.key(), one.address());
  }
}
