import java.net.URL;
import java.net.URLClassLoader;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;

/// Lets consecutive compilations in one JVM share the classes of javac's plugins.
///
/// By default, javac creates a class loader for each compilation, so the JVM loads and compiles
/// Error Prone twice per module. The option `-XDprocloader` in `pom.xml` selects this class
/// instead. javac ignores the option if the class is missing; `test.sh` provides it.
public final class SharedPluginLoader extends ClassLoader {
  // Error Prone's static caches serve one compilation at a time.
  private static final ThreadLocal<Map<String, ClassLoader>> LOADERS =
      ThreadLocal.withInitial(HashMap::new);

  public SharedPluginLoader(URL[] path, ClassLoader parent) {
    super(
        LOADERS
            .get()
            .computeIfAbsent(Arrays.toString(path), _ -> new URLClassLoader(path, parent)));
  }
}
