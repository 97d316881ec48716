package dev.gamut.cli;

import java.util.regex.Pattern;

/// The short class path on which the launcher runs the commands that read and write items.
///
/// The JDK and Logback open every jar to look for service providers, and the JVM loads all classes
/// of an AOT cache when it starts. These commands therefore have a fifth of the jars, and a cache
/// of their own ([DataTraining]). `DataClassPathTest` fails if one of them needs another jar.
final class DataClassPath {
  /// The jar in `lib` whose manifest lists the class path.
  static final String JAR = "data-commands.jar";

  private static final Pattern INCLUDED =
      Pattern.compile(
          "(gamut-(admin|backup|base|cli|client|gateway|importing|io|io-system|model"
              + "|resilience|rpc|server|sql|wire)"
              + "|jackson-annotations|logback-(classic|core)|picocli|slf4j-api"
              + "|netty-(buffer|codec-base|common|handler|resolver|transport)"
              + "|netty-tcnative-(boringssl-static|classes)"
              + "|netty-transport-(classes-epoll|native-epoll|native-unix-common)"
              + ")-[0-9].*|jackson-(core|databind)-3\\..*");

  private DataClassPath() {}

  /// Returns whether the jar with this file name is on the class path.
  static boolean includes(String jarName) {
    return INCLUDED.matcher(jarName).matches();
  }
}
