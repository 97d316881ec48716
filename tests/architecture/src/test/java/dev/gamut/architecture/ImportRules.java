package dev.gamut.architecture;

import static com.tngtech.archunit.base.DescribedPredicate.not;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAPackage;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAnyPackage;
import static com.tngtech.archunit.core.domain.properties.HasName.Predicates.nameMatching;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;

import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/// A module is a floor, and imports point down only (docs/internals/architecture.md). Maven refuses
/// a module that is not declared, but not one that comes along with another; these rules do.
final class ImportRules {
  private static JavaClasses gamut;

  /// A protocol's settings say nothing of how it works, and pass through all floors above it.
  private static final DescribedPredicate<JavaClass> PROTOCOL_SETTINGS =
      nameMatching("dev\\.gamut\\.replication\\..*Config").forSubtype();

  private static final List<String> ENCODED_STATE =
      List.of("dev.gamut.model.TableSettings.more()", "dev.gamut.wire.NodeStatus.figures()");

  /// The classes outside `model` and `wire` that write such state, or print all figures.
  private static final String STATE_CODECS =
      ".*\\.(TableMigrations|PeerReleases|TableFit|BackupHealth"
          + "|ClusterRoutes|StatusCommand)(\\$.*)?";

  /// A floor and all it may see of Gamut besides itself. Libraries are the poms' affair.
  record Floor(String module, List<String> below) {
    @Override
    public String toString() {
      return module + " sees only " + below;
    }
  }

  /// The import is slow, so it must not run when another class calls [#floors].
  @BeforeAll
  static void importClasses() {
    gamut = new ClassFileImporter().importPackages("dev.gamut");
  }

  private static Floor floor(String module, String below) {
    return new Floor(module, below.isEmpty() ? List.of() : List.of(below.split(" ")));
  }

  static List<Floor> floors() {
    String rpc = "base model io wire resilience rpc";
    String gateway = rpc + " iosystem client api node backup redis admin";
    return List.of(
        floor("base", ""),
        floor("testing", "base"),
        floor("model", "base"),
        floor("io", "base"),
        floor("resilience", "base"),
        floor("wire", "base model"),
        floor("rpc", "base model io wire resilience"),
        floor("iosystem", "base model io wire"),
        floor("schema", "base model"),
        floor("client", rpc),
        floor("api", ""),
        floor("replication", "base model"),
        floor("storage", "base io"),
        floor("rocksdb", "base io storage iosystem"),
        // Every replica must reach the same outcome, so this package sees no state of its node.
        floor("node.apply", "base model wire"),
        floor("node", rpc + " replication storage"),
        floor("jobs", "base model io wire client"),
        floor("redis", "base model io wire client"),
        floor("backup", "base model wire client jobs"),
        floor("admin", "base model wire client backup"),
        floor("gateway", gateway),
        floor("server", gateway + " storage rocksdb jobs gateway"),
        floor("openfeature", "base model client"),
        floor("opentelemetry", "base model client"),
        floor("testkit", "base model io wire iosystem client storage node server"),
        floor("sql", "base model schema client backup"),
        floor("importing", "base model wire client backup redis"),
        floor("checker", "base"),
        floor("contract", "base checker"),
        floor("simulation", rpc + " client storage node jobs backup redis checker contract"),
        floor("bench", "base checker iosystem"),
        floor("ycsb", "base model client"));
  }

  private static Stream<String> packagesOf(String module) {
    return Stream.of(module, LayoutRules.RELEASED_PACKAGES.getOrDefault(module, module))
        .map(name -> "dev.gamut." + name + "..");
  }

  @ParameterizedTest
  @MethodSource("floors")
  void importsPointDownOnly(Floor floor) {
    String[] allowed =
        Stream.concat(Stream.of(floor.module()), floor.below().stream())
            .flatMap(ImportRules::packagesOf)
            .toArray(String[]::new);
    classes()
        .that(byPackage(resideInAnyPackage(packagesOf(floor.module()).toArray(String[]::new))))
        .should()
        .onlyDependOnClassesThat(
            byPackage(not(resideInAPackage("dev.gamut..")).or(resideInAnyPackage(allowed)))
                .or(PROTOCOL_SETTINGS))
        .check(gamut);
  }

  /// Evaluates a predicate once for each package instead of once for each dependency.
  private static DescribedPredicate<JavaClass> byPackage(DescribedPredicate<JavaClass> predicate) {
    Map<String, Boolean> results = new HashMap<>();
    return DescribedPredicate.describe(
        predicate.getDescription(),
        type -> results.computeIfAbsent(type.getPackageName(), _ -> predicate.test(type)));
  }

  @Test
  void protocolsDoNotSeeEachOther() {
    slices().matching("dev.gamut.replication.(*)..").should().notDependOnEachOther().check(gamut);
  }

  @ParameterizedTest
  @ValueSource(strings = {"client.core", "node", "bench"})
  void packagesHaveNoCycles(String name) {
    slices()
        .matching("dev.gamut.(**)")
        .should()
        .beFreeOfCycles()
        .check(gamut.that(resideInAPackage("dev.gamut." + name + "..")));
  }

  @Test
  void theModelDoesNotDependOnLocks() {
    noClasses()
        .that()
        .resideInAnyPackage("dev.gamut.model", "dev.gamut.model.internal")
        .should()
        .dependOnClassesThat()
        .resideInAPackage("dev.gamut.model.lock")
        .check(gamut);
  }

  @Test
  void onlyStrategiesSeeProtocols() {
    noClasses()
        .that()
        .resideOutsideOfPackages("dev.gamut.replication..", "dev.gamut.node.strategy..")
        .should()
        .dependOnClassesThat(
            byPackage(resideInAPackage("dev.gamut.replication..")).and(not(PROTOCOL_SETTINGS)))
        .check(gamut);
  }

  /// Table options and node figures encode state that `TableState` and `NodeReport` decode.
  @Test
  void onlyCodecsReadEncodedState() {
    noClasses()
        .that()
        .resideOutsideOfPackages("dev.gamut.model..", "dev.gamut.wire..")
        .and(not(nameMatching(STATE_CODECS)))
        .should()
        .accessTargetWhere(
            DescribedPredicate.describe(
                "is an encoded map",
                access -> ENCODED_STATE.contains(access.getTarget().getFullName())))
        .check(gamut);
  }

  @Test
  void namesSayWhatAThingIs() {
    noClasses()
        .should()
        .haveNameMatching(
            ".*\\.(Abstract[A-Z]\\w*|\\w*(Manager|Helper|Helpers|Util|Utils|Impl))(\\$.*)?")
        .check(gamut);
  }
}
