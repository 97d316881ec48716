package dev.gamut.cli.local;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.gamut.server.config.ServeSetting;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import picocli.CommandLine;

final class ServeOptionsTest {
  @ParameterizedTest
  @EnumSource(ServeSetting.class)
  void everySettingHasAnOptionThatSetsOnlyIt(ServeSetting setting) {
    ServeOptions options =
        CommandLine.populateCommand(new ServeOptions(), setting.flag() + "=true");
    assertEquals(Map.of(setting, "true"), options.flags());
  }
}
