package dev.gamut.architecture;

import static com.tngtech.archunit.core.domain.JavaClass.Predicates.assignableTo;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAPackage;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAnyPackage;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.type;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;

import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.JavaCall;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import dev.gamut.base.Buggify;
import dev.gamut.base.TestMode;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/// What must run the same on a server and in the simulator reaches the world through its interfaces
/// only. One clock read past them, and a seed no longer replays.
final class DeterminismRules {
  private static final String[] DETERMINISTIC = {
    "dev.gamut.base..",
    "dev.gamut.model..",
    "dev.gamut.io..",
    "dev.gamut.world..",
    "dev.gamut.resilience",
    "dev.gamut.wire..",
    "dev.gamut.rpc..",
    "dev.gamut.channel..",
    "dev.gamut.replication..",
    "dev.gamut.storage..",
    "dev.gamut.node..",
    "dev.gamut.client.core..",
    "dev.gamut.jobs",
    "dev.gamut.jobs.migration",
    "dev.gamut.jobs.index",
    "dev.gamut.jobs.lease",
    "dev.gamut.redis.."
  };

  private static final JavaClasses GAMUT =
      new ClassFileImporter()
          .withImportOption(new ImportOption.DoNotIncludeTests())
          .importPackages(Stream.of(DETERMINISTIC).map(name -> name.replace("..", "")).toList());

  /// Exceptions, marker interfaces and streams over arrays perform no I/O.
  private static final DescribedPredicate<JavaClass> HARMLESS =
      DescribedPredicate.or(
          assignableTo(Throwable.class),
          type(java.io.Serializable.class),
          type(java.io.ByteArrayInputStream.class));

  private static final DescribedPredicate<JavaClass> WORLD =
      resideInAnyPackage(
              "java.io..",
              "java.lang.management..",
              "java.net..",
              "java.nio.channels..",
              "java.nio.file..",
              "java.util.logging..",
              "java.sql..",
              "org.slf4j..",
              "io.netty..",
              "org.rocksdb..")
          .or(type(Thread.class))
          .or(type(ThreadLocal.class))
          .or(type(Process.class))
          .or(type(ProcessBuilder.class))
          .or(type(ProcessHandle.class))
          .or(type(Runtime.class))
          .or(type(java.util.Random.class))
          .or(type(java.util.Timer.class))
          .or(type(java.security.SecureRandom.class))
          .or(type(java.time.Clock.class))
          .and(DescribedPredicate.not(HARMLESS))
          .as("reach the outside world");

  /// The classes that threads share: where a loop and the journal's worker meet, and the count of
  /// the responses between loops. Each has a concurrency test of its own.
  private static final Set<String> HAND_OFFS =
      Set.of("dev.gamut.storage.journal.Journal", "dev.gamut.node.connection.ResponsesInTransit");

  /// Has threads, of which one works at a time: what they do happens in one order.
  private static final String BATON = "dev.gamut.io.BatonSteps";

  /// The production implementation of `Steps`, which no simulation uses.
  private static final String THREAD_STEPS = "dev.gamut.io.ThreadSteps";

  private static final DescribedPredicate<JavaClass> HAS_NO_THREADS =
      DescribedPredicate.describe(
          "pass no baton",
          type -> !type.getName().startsWith(BATON) && !type.getName().equals(THREAD_STEPS));

  /// [TestMode] reads the JVM's options once, into a constant that is the same in every simulation.
  /// [Buggify] uses a thread-local variable to separate simulations that run in parallel.
  private static final DescribedPredicate<JavaClass> IS_NOT_TEST_MODE =
      DescribedPredicate.not(type(TestMode.class).or(type(Buggify.class)));

  private static final Set<String> WORLDLY_CALLS =
      Set.of(
          "java.lang.System.nanoTime",
          "java.lang.System.currentTimeMillis",
          "java.lang.System.getenv",
          "java.lang.System.getProperty",
          "java.lang.Boolean.getBoolean",
          "java.lang.Integer.getInteger",
          "java.lang.Long.getLong",
          "java.lang.System.exit",
          "java.lang.System.identityHashCode",
          "java.lang.Math.random",
          "java.lang.StrictMath.random",
          "java.util.UUID.randomUUID",
          "java.util.Collections.shuffle",
          "java.time.Instant.now",
          "java.time.LocalDate.now",
          "java.time.LocalDateTime.now",
          "java.time.ZonedDateTime.now");

  /// Their order of iteration differs between two runs of the JVM.
  private static final Set<String> UNORDERED_CALLS =
      Set.of(
          "java.util.Set.of",
          "java.util.Set.copyOf",
          "java.util.Map.of",
          "java.util.Map.copyOf",
          "java.util.Map.ofEntries");

  @Test
  void deterministicModulesReachTheWorldThroughItsDoorsOnly() {
    noClasses()
        .that()
        .resideInAnyPackage(DETERMINISTIC)
        .and(HAS_NO_THREADS)
        .and(IS_NOT_TEST_MODE)
        .should()
        .dependOnClassesThat(WORLD)
        .check(GAMUT);
  }

  @Test
  void whatRunsOnOneLoopNeedsNoToolsForMoreThreads() {
    noClasses()
        .that()
        .resideInAnyPackage(DETERMINISTIC)
        .and(
            DescribedPredicate.describe(
                "are no hand-off", type -> !HAND_OFFS.contains(type.getName())))
        .and(HAS_NO_THREADS)
        .should()
        .dependOnClassesThat()
        .resideInAPackage("java.util.concurrent..")
        .check(GAMUT);
  }

  @Test
  void deterministicModulesAskNoClockAndNoChance() {
    noClasses()
        .that()
        .resideInAnyPackage(DETERMINISTIC)
        .and(IS_NOT_TEST_MODE)
        .should()
        .callMethodWhere(oneOf(WORLDLY_CALLS))
        .check(GAMUT);
  }

  @Test
  void protocolsDoNotEvenKnowOfFailingDoors() {
    noClasses()
        .that()
        .resideInAPackage("dev.gamut.replication..")
        .should()
        .dependOnClassesThat(
            resideInAPackage("java.io..")
                .and(DescribedPredicate.not(type(java.io.Serializable.class))))
        .check(GAMUT);
  }

  @Test
  void protocolsIterateInAnOrderThatRepeats() {
    noClasses()
        .that()
        .resideInAPackage("dev.gamut.replication..")
        .should()
        .callMethodWhere(oneOf(UNORDERED_CALLS))
        .check(GAMUT);
  }

  private static DescribedPredicate<JavaCall<?>> oneOf(Set<String> methods) {
    return DescribedPredicate.describe(
        "one of " + List.copyOf(methods).stream().sorted().toList(),
        call ->
            methods.contains(call.getTargetOwner().getName() + "." + call.getTarget().getName()));
  }
}
