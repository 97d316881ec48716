package dev.gamut.cli.backup;

import dev.gamut.backup.repository.BackupManifestStore;
import dev.gamut.backup.storage.BackupStorage;
import dev.gamut.backup.storage.RepositoryKeyRing;
import dev.gamut.backup.storage.RepositorySecret;
import dev.gamut.cli.CommandException;
import dev.gamut.cli.ExitCode;
import dev.gamut.cli.OutputOptions;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.channels.Channels;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/// `gamut backup key`.
@Command(
    name = "key",
    description = "Manage the keys of encrypted backups.",
    synopsisSubcommandLabel = "COMMAND",
    subcommands = {KeyCommand.Create.class, KeyCommand.Rotate.class})
final class KeyCommand implements Runnable {
  @Spec private CommandSpec spec = CommandSpec.create();

  @Override
  public void run() {
    throw new ParameterException(spec.commandLine(), "no key command is specified");
  }

  @Command(
      name = "create",
      description = {
        "Write a new random key to a file that only its owner can read.",
        "",
        "A location that is first used with a key is encrypted with AES-256-GCM. Its backups cannot"
            + " be restored without the key, so store a copy outside the cluster and the location."
      },
      footer = {
        "",
        "Example:",
        "  gamut backup key create backup.key",
        "",
        "Exit codes: 0 created; 1 the file exists; 4 it cannot be written."
      })
  static final class Create implements Callable<Integer> {
    @Mixin private OutputOptions output = new OutputOptions();

    @Parameters(paramLabel = "FILE", description = "The file to create.")
    private Path file = Path.of("");

    @Override
    public Integer call() throws IOException {
      var options =
          Set.of(StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE, StandardOpenOption.SYNC);
      var owner =
          PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------"));
      try (OutputStream out =
          Channels.newOutputStream(Files.newByteChannel(file, options, owner))) {
        out.write(RepositorySecret.generate().getBytes(StandardCharsets.UTF_8));
      } catch (FileAlreadyExistsException _) {
        throw CommandException.refused(
            file + " already exists", "Specify another file: backups may depend on this one.");
      }
      output.sayDone(
          "created " + file + "; keep a copy elsewhere: backups cannot be restored without it",
          Map.of("file", file.toString()));
      return ExitCode.DONE.code();
    }
  }

  @Command(
      name = "rotate",
      description = {
        "Replace the key of an encrypted location.",
        "",
        "Afterward, only the new key opens the location, including its existing backups. Later data"
            + " is encrypted with a new data key. Existing data is not encrypted again."
      },
      footer = {
        "",
        "Example:",
        "  gamut backup key rotate s3://bucket/gamut --key-file old.key --new-key-file new.key",
        "",
        "Exit codes: 0 rotated; 1 the current key is wrong or already replaced, the location is not"
            + " encrypted, or a third key may still open it; 2 usage; 4 the location cannot be"
            + " written: run it again."
      })
  static final class Rotate implements Callable<Integer> {
    @Mixin private OutputOptions output = new OutputOptions();
    @Mixin private KeyOptions key = new KeyOptions();

    @Parameters(paramLabel = "LOCATION", description = "A directory, or s3://BUCKET/PREFIX.")
    private String location = "";

    @Option(
        names = "--new-key-file",
        paramLabel = "FILE",
        required = true,
        description = "The file with the new key or passphrase.")
    private Path newFile = Path.of("");

    @Override
    public Integer call() throws IOException {
      RepositorySecret current = key.secret();
      if (current == null) {
        throw CommandException.usage("the current key is not specified", "Add --key-file FILE.");
      }
      RepositorySecret next = RepositorySecret.ofFile(newFile);
      try (BackupStorage storage =
          BackupManifestStore.openStorage(location, BackupStorage.Access.READ, output::progress)) {
        RepositoryKeyRing.rotate(storage, current, next);
      }
      output.sayDone(
          "only "
              + newFile
              + " opens "
              + location
              + " now; if a schedule uses the location, give its nodes the new key",
          Map.of("location", location));
      return ExitCode.DONE.code();
    }
  }
}
