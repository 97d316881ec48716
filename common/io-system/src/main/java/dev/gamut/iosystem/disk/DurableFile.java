package dev.gamut.iosystem.disk;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.PosixFilePermissions;

/// Small files that must be whole after a crash, with their names: a file is written beside its
/// place and synced, takes its place in one step, and then the folder is synced, which holds the
/// name.
public final class DurableFile {
  /// In the mode of a file: what users may who neither own it nor are of its group.
  private static final int OTHERS = 0007;

  private static final int STICKY = 01000;

  private DurableFile() {}

  /// Returns once the file survives a crash; until then there is what was there before.
  public static void write(Path file, String content) throws IOException {
    Path draft = file.resolveSibling(file.getFileName() + ".new");
    Files.writeString(draft, content, StandardCharsets.UTF_8);
    sync(draft);
    Files.move(draft, file, StandardCopyOption.ATOMIC_MOVE);
    sync(file.toAbsolutePath().resolveSibling("."));
  }

  /// Returns whether a file exists. Unlike [Files#exists], it does not take an I/O error or a
  /// denied permission for a missing file.
  public static boolean exists(Path file) throws IOException {
    try {
      Files.readAttributes(file, BasicFileAttributes.class);
      return true;
    } catch (NoSuchFileException e) {
      return false;
    }
  }

  /// Makes a folder and those above it, so that all their names survive a crash.
  public static void createFolder(Path folder) throws IOException {
    if (Files.isDirectory(folder)) {
      return;
    }
    Path above = folder.toAbsolutePath().getParent();
    if (above != null) {
      createFolder(above);
    }
    Files.createDirectories(folder);
    if (above != null) {
      sync(above);
    }
  }

  /// Takes a folder from the other users of the machine, with all that is in it. What its owner has
  /// chosen stays: a folder that is for a group only, or one that all may write to, as `/tmp`.
  public static void closeToOthers(Path folder) throws IOException {
    if (!folder.getFileSystem().supportedFileAttributeViews().contains("unix")) {
      return;
    }
    int mode = (int) Files.getAttribute(folder, "unix:mode");
    if ((mode & OTHERS) != 0 && (mode & STICKY) == 0) {
      try {
        Files.setPosixFilePermissions(folder, PosixFilePermissions.fromString("rwx------"));
      } catch (FileSystemException unused) {
        // Its owner decides, who is somebody else.
      }
    }
  }

  /// Syncs a file, or the names in a folder.
  public static void sync(Path path) throws IOException {
    try (FileChannel channel = FileChannel.open(path, StandardOpenOption.READ)) {
      channel.force(true);
    }
  }
}
