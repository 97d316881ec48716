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
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// A module is a floor, and imports point down only (docs/internals/architecture.md). Maven refuses
/// a module that is not declared, but not one that comes along with another; these rules do.
final class ImportRules {
  private static JavaClasses gamut;

  /// A protocol's settings say nothing of how it works, and pass through all floors above it.
  private static final DescribedPredicate<JavaClass> PROTOCOL_SETTINGS =
      nameMatching("dev\\.gamut\\.replication\\..*Config").forSubtype();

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
    String rpc = "base model world wire resilience channel";
    return List.of(
        floor("base", ""),
        floor("testing", "base"),
        floor("model", "base"),
        floor("world", "base"),
        floor("resilience", "base"),
        floor("wire", "base model"),
        floor("channel", "base model world wire resilience"),
        floor("real", "base model world wire"),
        floor("schema", "base model"),
        floor("client", rpc),
        floor("api", ""),
        floor("protocol", "base model"),
        floor("storage", "base world"),
        floor("rocksdb", "base world storage real"),
        // Every replica must reach the same outcome, so this package sees no state of its node.
        floor("node.apply", "base model wire"),
        floor("node", rpc + " protocol storage"),
        floor("jobs", "base model world wire client"),
        floor("redis", "base model world wire client"),
        floor("backup", "base model wire client jobs"),
        floor("server", rpc + " real client api storage rocksdb node jobs backup redis"),
        floor("openfeature", "base model client"),
        floor("opentelemetry", "base model client"),
        floor("testkit", "base model world wire real client storage node server"),
        floor("checker", "base"),
        floor("contract", "base checker"),
        floor("simulation", rpc + " client storage node jobs backup redis checker contract"),
        floor("bench", "base checker real"),
        floor("ycsb", "base model client"));
  }

  @ParameterizedTest
  @MethodSource("floors")
  void importsPointDownOnly(Floor floor) {
    List<String> allowed = new ArrayList<>(List.of("dev.gamut." + floor.module() + ".."));
    for (String module : floor.below()) {
      allowed.add("dev.gamut." + module + "..");
    }
    classes()
        .that(byPackage(resideInAPackage("dev.gamut." + floor.module() + "..")))
        .should()
        .onlyDependOnClassesThat(
            byPackage(
                    not(resideInAPackage("dev.gamut.."))
                        .or(resideInAnyPackage(allowed.toArray(String[]::new))))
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

  @Test
  void packagesOfTheNodeHaveNoCycles() {
    slices()
        .matching("dev.gamut.(**)")
        .should()
        .beFreeOfCycles()
        .check(gamut.that(resideInAPackage("dev.gamut.node..")));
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

  @Test
  void namesSayWhatAThingIs() {
    noClasses()
        .should()
        .haveNameMatching(
            ".*\\.(Abstract[A-Z]\\w*|\\w*(Manager|Helper|Helpers|Util|Utils|Impl))(\\$.*)?")
        .check(gamut);
  }
}
