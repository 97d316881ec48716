import dev.gamut.client.ClientOptions;
import dev.gamut.client.Gamut;
import dev.gamut.client.Table;
import dev.gamut.client.WriteResult;
import java.nio.file.Path;
import java.time.Duration;

/// Writes new keys with the Java client's default settings until its input is closed.
///
/// Arguments: the address, the credentials directory, the prefix of the keys, and the tables. Each
/// write prints `ok TABLE KEY` or `error REASON`. A key's value is the key.
final class NativeLoad {
  private static final Duration PAUSE = Duration.ofMillis(40);

  private NativeLoad() {}

  static void main(String[] arguments) throws Exception {
    ClientOptions options = ClientOptions.of(arguments[0]).withCredentials(Path.of(arguments[1]));
    try (Gamut gamut = Gamut.connect(options)) {
      for (int i = 3; i < arguments.length; i++) {
        Table table = gamut.table(arguments[i]);
        Thread.ofPlatform().daemon().start(() -> write(table, arguments[2]));
      }
      System.in.readAllBytes();
      // Closing the client would fail the writes in flight.
      Runtime.getRuntime().halt(0);
    }
  }

  private static void write(Table table, String prefix) {
    for (long number = 0; ; number++) {
      String key = prefix + number;
      String item = table.name() + " " + key;
      try {
        WriteResult result = table.put(key, key);
        IO.println(result.isApplied() ? "ok " + item : "error " + item + ": " + result);
      } catch (RuntimeException failure) {
        IO.println("error " + item + ": " + failure.toString().replace('\n', ' '));
      }
      try {
        Thread.sleep(PAUSE);
      } catch (InterruptedException interrupted) {
        return;
      }
    }
  }
}
