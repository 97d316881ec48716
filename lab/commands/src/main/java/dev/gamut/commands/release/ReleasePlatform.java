package dev.gamut.commands.release;

import java.io.IOException;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// An operating system and processor for which a release archive is built.
enum ReleasePlatform {
  LINUX_X86_64("linux-x86_64", "linux-x86_64", "librocksdbjni-linux64.so"),
  LINUX_ARM64("linux-arm64", "linux-aarch64", "librocksdbjni-linux-aarch64.so"),
  MACOS_X86_64("macos-x86_64", "osx-x86_64", "librocksdbjni-osx-x86_64.jnilib"),
  MACOS_ARM64("macos-arm64", "osx-aarch64", "librocksdbjni-osx-arm64.jnilib");

  /// The platform in the name of a jar with native code, as Netty and Brotli4j write it.
  private static final Pattern CLASSIFIER = Pattern.compile("-((?:linux|osx|windows)-\\w+)[-.]");

  private final String label;
  private final String classifier;
  private final String rocksLibrary;

  ReleasePlatform(String label, String classifier, String rocksLibrary) {
    this.label = label;
    this.classifier = classifier;
    this.rocksLibrary = rocksLibrary;
  }

  static ReleasePlatform of(String label) throws IOException {
    for (ReleasePlatform platform : values()) {
      if (platform.label.equals(label)) {
        return platform;
      }
    }
    throw new IOException("unknown platform: " + label);
  }

  /// Returns the name that the archive and the launcher use.
  String label() {
    return label;
  }

  /// Returns the name of RocksDB's native library; on Linux, that for glibc.
  String rocksLibrary() {
    return rocksLibrary;
  }

  /// Returns whether an entry of the RocksDB jar is this platform's library for musl.
  boolean isMuslLibrary(String entry) {
    return entry.equals(rocksLibrary.replace(".so", "-musl.so")) && !entry.equals(rocksLibrary);
  }

  /// Returns whether a jar is portable or has native code for this platform.
  boolean needs(String jar) {
    Matcher name = CLASSIFIER.matcher(jar);
    return !name.find() || name.group(1).replace("aarch_64", "aarch64").equals(classifier);
  }
}
