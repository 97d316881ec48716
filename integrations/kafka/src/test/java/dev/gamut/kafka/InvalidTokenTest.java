package dev.gamut.kafka;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.client.GamutException;
import dev.gamut.connector.Upserts;
import dev.gamut.model.User;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class InvalidTokenTest {
  private static final String OF_RELEASE_0_4 =
      "no user has this token: it was deleted or replaced, or is of another cluster";

  private static boolean isRetried(String error, String token) throws ReflectiveOperationException {
    var constructor = GamutException.ForbiddenException.class.getDeclaredConstructor(String.class);
    constructor.setAccessible(true);
    SinkConfig config =
        new SinkConfig(
            Map.of(
                "gamut.addresses",
                "localhost:7400",
                "gamut.credentials",
                "credentials",
                "gamut.token",
                token));
    return Upserts.isTransient(constructor.newInstance(error), config.reloadsToken());
  }

  @ParameterizedTest
  @ValueSource(strings = {User.INVALID_TOKEN, OF_RELEASE_0_4})
  void aTaskWaitsForANewTokenInItsDirectory(String error) throws ReflectiveOperationException {
    assertTrue(isRetried(error, ""));
  }

  @Test
  void aTaskWhoseConfiguredTokenIsInvalidFails() throws ReflectiveOperationException {
    assertFalse(isRetried(User.INVALID_TOKEN, "secret"));
  }
}
