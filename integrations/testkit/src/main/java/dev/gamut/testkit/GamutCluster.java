package dev.gamut.testkit;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Inherited;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.junit.jupiter.api.extension.ExtendWith;

/// Runs an embedded cluster for a JUnit test class. The cluster starts in the test's JVM before the
/// first test and is closed after the last. Nested classes share it. Constructors, test methods and
/// setup methods can declare parameters of these types:
///
/// - [dev.gamut.client.Gamut]: the cluster's client, shared by all tests; do not close it
/// - [dev.gamut.client.Table]: a new, empty table that is dropped after the test; see [NewTable]
/// - [dev.gamut.client.EmbeddedCluster]: the cluster, for stopping and starting nodes
///
/// ```java
/// @GamutCluster
/// class CartsTest {
///   @Test
///   void aCartKeepsItsApples(Table carts) {
///     carts.put("alice", "3 apples");
///     assertEquals("3 apples", carts.get("alice").text().orElseThrow());
///   }
/// }
/// ```
@Documented
@Inherited
@Target(ElementType.TYPE)
@Retention(RetentionPolicy.RUNTIME)
@ExtendWith(GamutExtension.class)
public @interface GamutCluster {
  /// The number of nodes, 1 to 7. A cluster of three remains available with one node stopped.
  int nodes() default 1;

  /// Whether the nodes also open their HTTP and gRPC port.
  boolean http() default false;

  /// The names of the sites among which the nodes are divided, in order. See
  /// [dev.gamut.client.EmbeddedCluster#cut].
  String[] sites() default {};

  /// Whether to share the cluster with other test classes that also set this option and have the
  /// same configuration. A shared cluster runs until the end of the test run, which saves one
  /// startup per class.
  boolean shared() default false;
}
