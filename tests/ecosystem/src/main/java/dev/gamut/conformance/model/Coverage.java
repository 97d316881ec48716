package dev.gamut.conformance.model;

import static dev.gamut.conformance.model.Responses.agree;

import dev.gamut.client.EmbeddedCluster;
import dev.gamut.client.core.Call;
import dev.gamut.model.Limits;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.lang.invoke.MethodType;
import java.lang.reflect.Constructor;
import java.lang.reflect.Executable;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.net.URISyntaxException;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.spi.ToolProvider;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import jdk.jfr.Recording;
import jdk.jfr.consumer.RecordedMethod;
import jdk.jfr.consumer.RecordingFile;

/// Finds the public methods and constructors of `dev.gamut.client`, and the [ArgumentBuilders],
/// that the driver has not used.
///
/// A method is used if the driver's class files refer to it and it has run. The JDK's Flight
/// Recorder counts the invocations, which requires Java 25.
final class Coverage {
  private final List<Class<?>> api;
  private final List<Method> builders;
  private final Recording recording = new Recording();

  Coverage() {
    // Instrumenting a class that is already loaded can cause a NoSuchFieldError on Java 25.
    List<String> names = classNames(Call.class, "dev.gamut.client");
    List<String> model =
        Stream.of("dev.gamut.model", "dev.gamut.model.lock")
            .flatMap(name -> classNames(Limits.class, name).stream())
            .filter(name -> !name.equals(Limits.class.getName()))
            .toList();
    recording
        .enable("jdk.MethodTiming")
        .with("period", "endChunk")
        .with("filter", String.join(";", names) + ";" + String.join(";", model));
    recording.start();
    api = load(names).stream().filter(Coverage::isPublic).toList();
    builders = ArgumentBuilders.find(api, load(model).stream().filter(Coverage::isPublic).toList());
  }

  private static boolean isPublic(Class<?> type) {
    return Modifier.isPublic(type.getModifiers())
        && (type.getEnclosingClass() == null || isPublic(type.getEnclosingClass()));
  }

  /// Lists a package of the archive or directory that contains `member`.
  private static List<String> classNames(Class<?> member, String name) {
    try {
      Path source = Path.of(member.getProtectionDomain().getCodeSource().getLocation().toURI());
      if (Files.isDirectory(source)) {
        return classesIn(source, name);
      }
      try (FileSystem jar = FileSystems.newFileSystem(source)) {
        return classesIn(jar.getPath(""), name);
      }
    } catch (IOException | URISyntaxException e) {
      throw new IllegalStateException(e);
    }
  }

  private static List<String> classesIn(Path root, String name) throws IOException {
    try (Stream<Path> files = Files.list(root.resolve(name.replace('.', '/')))) {
      return files
          .map(file -> name + "." + file.getFileName())
          .filter(file -> file.matches("[^-]+\\.class"))
          .map(file -> file.replace(".class", ""))
          .toList();
    }
  }

  private static List<Class<?>> load(List<String> names) {
    return names.stream()
        .<Class<?>>map(name -> Class.forName(Coverage.class.getModule(), name))
        .toList();
  }

  List<String> unused() {
    List<Class<?>> driver = load(classNames(Coverage.class, Coverage.class.getPackageName()));
    String code = disassemble(driver);
    Set<String> executed = executed();
    Stream<Executable> members =
        api.stream()
            .filter(type -> !type.isEnum())
            .flatMap(
                type ->
                    Stream.concat(
                        Arrays.stream(type.getDeclaredMethods()),
                        Arrays.stream(type.getConstructors())));
    return Stream.concat(members, builders.stream())
        .filter(member -> Modifier.isPublic(member.getModifiers()) && !member.isSynthetic())
        .filter(member -> !Set.of("toString", "equals", "hashCode").contains(member.getName()))
        .filter(member -> !(isReferenced(member, driver, code) && hasRun(member, executed)))
        .map(Executable::toString)
        .sorted()
        .toList();
  }

  private boolean isReferenced(Executable member, List<Class<?>> driver, String code) {
    Class<?> owner = member.getDeclaringClass();
    // The client constructs its results, and calls its listeners and providers.
    boolean isCalledByClient =
        member instanceof Constructor<?>
            ? owner.isRecord()
            : owner == EmbeddedCluster.Provider.class
                || driver.stream().anyMatch(owner::isAssignableFrom);
    return isCalledByClient
        || Stream.concat(Stream.of(owner), api.stream())
            .filter(owner::isAssignableFrom)
            .anyMatch(type -> code.contains(signature(type, member)));
  }

  /// Implementations outside the API, such as the server's embedded cluster, are not recorded.
  private static boolean hasRun(Executable member, Set<String> executed) {
    Class<?> owner = member.getDeclaringClass();
    return Modifier.isAbstract(member.getModifiers())
        || owner == EmbeddedCluster.class
        || executed.contains(signature(owner, member));
  }

  private static String signature(Class<?> owner, Executable member) {
    Class<?> result = member instanceof Method method ? method.getReturnType() : void.class;
    return signature(
        owner.getName(),
        member instanceof Method ? member.getName() : "<init>",
        MethodType.methodType(result, member.getParameterTypes()).descriptorString());
  }

  private static String signature(String owner, String name, String descriptor) {
    return owner.replace('.', '/') + "." + name + ":" + descriptor;
  }

  private static String disassemble(List<Class<?>> classes) {
    StringWriter text = new StringWriter();
    PrintWriter out = new PrintWriter(text);
    String[] arguments =
        Stream.concat(Stream.of("-v"), classes.stream().map(Class::getName)).toArray(String[]::new);
    agree(0, ToolProvider.findFirst("javap").orElseThrow().run(out, out, arguments));
    return text.toString().replace("\"", "");
  }

  private Set<String> executed() {
    try {
      Path file = Files.createTempFile("methods", ".jfr");
      recording.dump(file);
      return RecordingFile.readAllEvents(file).stream()
          .filter(event -> event.hasField("invocations") && event.getLong("invocations") > 0)
          .map(event -> event.<RecordedMethod>getValue("method"))
          .map(
              method ->
                  signature(method.getType().getName(), method.getName(), method.getDescriptor()))
          .collect(Collectors.toSet());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
