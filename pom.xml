<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <groupId>dev.gamut</groupId>
  <artifactId>gamut</artifactId>
  <version>${revision}</version>
  <packaging>pom</packaging>
  <name>Gamut</name>
  <description>A distributed key-value and document database with per-table replication and consistency.</description>
  <licenses>
    <license>
      <name>Apache-2.0</name>
    </license>
  </licenses>

  <!-- The allowed dependencies between modules are listed in docs/internals/architecture.md. -->
  <modules>
    <module>common/base</module>
    <module>tests/support</module>
    <module>common/model</module>
    <module>common/io</module>
    <module>common/resilience</module>
    <module>common/wire</module>
    <module>common/rpc</module>
    <module>common/io-system</module>
    <module>common/schema</module>
    <module>clients/java</module>
    <module>clients/grpc</module>
    <module>database/replication</module>
    <module>database/storage</module>
    <module>database/rocksdb</module>
    <module>database/node</module>
    <module>database/jobs</module>
    <module>database/redis</module>
    <module>database/backup</module>
    <module>database/admin</module>
    <module>database/gateway</module>
    <module>database/server</module>
    <module>integrations/openfeature</module>
    <module>integrations/opentelemetry</module>
    <module>integrations/testkit</module>
    <module>tools/sql</module>
    <module>tools/importing</module>
    <module>tools/cli</module>
    <module>lab/checker</module>
    <module>lab/contract</module>
    <module>lab/simulation</module>
    <module>lab/mutation</module>
    <module>lab/bench</module>
    <module>lab/ycsb</module>
    <module>lab/tutorial</module>
    <module>lab/commands</module>
    <module>tests/integration</module>
    <module>tests/fuzz</module>
    <module>clients/bom</module>
    <module>clients/bom/world</module>
    <module>clients/bom/real</module>
    <module>clients/bom/channel</module>
    <module>clients/bom/protocol</module>
    <module>tests/architecture</module>
  </modules>

  <properties>
    <revision>0.6.0</revision>
    <java.release>25</java.release>
    <!-- The modules that applications depend on set java.release to this. -->
    <client.java.release>21</client.java.release>
    <project.build.sourceEncoding>UTF-8</project.build.sourceEncoding>
    <project.build.outputTimestamp>2026-11-01T00:00:00Z</project.build.outputTimestamp>

    <!-- The version of every library, with the reason for using it (LibraryRules). -->

    <!-- Event loops, sockets and TLS. -->
    <netty.version>4.2.22.Final</netty.version>
    <!-- The on-disk store: an LSM tree with snapshots, checkpoints and compaction. -->
    <rocksdb.version>11.14.0</rocksdb.version>
    <!-- gRPC, HTTP and JSON on one port. -->
    <armeria.version>1.43.1</armeria.version>
    <!-- Required by Armeria's JSON encoding of gRPC; half the size of the version that it names. -->
    <byte-buddy.version>1.18.18</byte-buddy.version>
    <!-- The language-independent API, with the standard health and reflection services; also the
         etcd client for benchmarks. -->
    <grpc.version>1.86.0</grpc.version>
    <!-- The messages of the gRPC API. -->
    <protobuf.version>4.37.1</protobuf.version>
    <!-- JSON documents, configuration and histories; object mapping in the Java client (2.7 MB),
         which applications with their own codecs can exclude. -->
    <jackson.version>3.3.1</jackson.version>
    <!-- Required by Jackson 3; overrides Armeria's older version. -->
    <jackson-annotations.version>2.23</jackson-annotations.version>
    <!-- JVM and process metrics under their standard names. -->
    <micrometer.version>1.18.1</micrometer.version>
    <!-- The Prometheus text format, in the version that Micrometer uses. -->
    <prometheus-metrics.version>1.10.0</prometheus-metrics.version>
    <!-- Latency histograms with accurate tails. -->
    <hdrhistogram.version>2.2.2</hdrhistogram.version>
    <!-- The provider interface, only in gamut-openfeature. -->
    <openfeature.version>1.23.0</openfeature.version>
    <!-- The tracing API, only in gamut-opentelemetry. The application chooses the SDK. -->
    <opentelemetry.version>1.69.1</opentelemetry.version>
    <!-- The logging API that the libraries use. -->
    <slf4j.version>2.0.20</slf4j.version>
    <!-- The logging backend. -->
    <logback.version>1.6.10</logback.version>
    <!-- Command-line parsing. Preparation upgrades its class files, because AOT caches exclude
         those older than Java 6. -->
    <picocli.version>4.7.7</picocli.version>
    <!-- Lua scripts of Redis clients. It is pure Java (350 kB) and has a per-instruction hook. Its
         file and JVM libraries are not loaded. It is unmaintained, so Gamut would carry any
         fix. -->
    <luaj.version>3.0.1</luaj.version>
    <!-- The SQL prompt, and signal forwarding to a command that runs under a lock. -->
    <jline.version>4.7.1</jline.version>
    <!-- CSV and TSV imports: RFC 4180, all line endings, line numbers, no dependencies. -->
    <fastcsv.version>4.4.1</fastcsv.version>
    <!-- Backups in S3, with role, web identity and single sign-on credentials. Loaded only for
         s3:// locations. -->
    <awssdk.version>2.61.10</awssdk.version>
    <!-- The SQL engine. At 85 MB, it is downloaded on first use and is not in releases. Version 2
         would break released queries (`x -> x + 1`, `1 % 0`) and has no build for macOS on
         x86-64. -->
    <duckdb.version>1.5.6.0</duckdb.version>
    <!-- The binding interface, only for compiling gamut-ycsb. It is not in releases. -->
    <ycsb.version>0.17.0</ycsb.version>
    <!-- The Connect API, which workers provide to gamut-kafka. -->
    <kafka.version>4.4.0</kafka.version>
    <!-- The data source API, which Spark provides to gamut-spark. -->
    <spark.version>4.3.0</spark.version>
    <!-- Auto-configuration and health indicators, only in gamut-spring-boot-starter. -->
    <spring-boot.version>4.2.1</spring-boot.version>
    <!-- Annotations for nullness. -->
    <jspecify.version>1.0.1</jspecify.version>
    <!-- The test framework. -->
    <junit.version>6.1.3</junit.version>
    <!-- Import and determinism rules. -->
    <archunit.version>1.5.1</archunit.version>
    <!-- Coverage-guided fuzzing, only in tests/fuzz. It runs as a separate program. -->
    <jazzer.version>0.30.0</jazzer.version>
    <!-- Mutators for mutation testing, only in lab/mutation. -->
    <pitest.version>1.31.0</pitest.version>
    <!-- Line coverage of simulations, only in lab/mutation. -->
    <jacoco.version>0.8.16</jacoco.version>
    <!-- Validates the OpenAPI description; compatible with Jackson 3. -->
    <json-schema-validator.version>3.0.9</json-schema-validator.version>
    <!-- Used only for its copy of the official OpenAPI 3.1 schema. -->
    <vertx-openapi.version>5.2.5</vertx-openapi.version>
    <!-- Chromium automation, only in tests/browser. It uses the system's Node.js and browser, which
         reduces the download from 200 MB to 4 MB. -->
    <playwright.version>1.66.1</playwright.version>
    <!-- Accessibility checks, only in tests/browser. -->
    <axe-core.version>4.11.3</axe-core.version>
    <!-- Comparison with Gamut's guards, only in examples/calls, which must specify the same
         version. -->
    <resilience4j.version>2.4.0</resilience4j.version>
    <!-- Static analysis during compilation. -->
    <errorprone.version>2.54.0</errorprone.version>
    <!-- Null-safety analysis during compilation. -->
    <nullaway.version>0.14.4</nullaway.version>
    <!-- Detects calls that depend on the default locale, time zone or charset. -->
    <forbiddenapis.version>3.11</forbiddenapis.version>
    <!-- The dependency graph and licenses for the SBOM of a release archive. -->
    <cyclonedx.version>2.9.3</cyclonedx.version>
    <!-- google-java-format, which Spotless runs to check formatting. Spotless cannot run version
         1.37, and version 2 has a different style. -->
    <gjf.version>1.36.1</gjf.version>

    <!-- The name of a jar on the module path. Each module sets it to its root package. -->
    <module.name>dev.gamut</module.name>
    <surefire.argLine/>
    <surefire.pages/>
    <!-- Modules whose tests take longer than the start of a second JVM set this to 2. -->
    <forkCount>1</forkCount>
    <!-- Most test classes end before the optimizing compiler has paid for itself: with it they take
         up to twice the processor time. Modules with long searches have it. -->
    <surefire.compiler>-XX:TieredStopAtLevel=1</surefire.compiler>
    <!-- Two builds that differ in their checks must not share their outputs: see profile fast. -->
    <gamut.target>target</gamut.target>
    <!-- Modules whose classes programs use say false. -->
    <javadoc.skip>true</javadoc.skip>
  </properties>

  <dependencyManagement>
    <dependencies>
      <dependency>
        <groupId>io.netty</groupId>
        <artifactId>netty-bom</artifactId>
        <version>${netty.version}</version>
        <type>pom</type>
        <scope>import</scope>
      </dependency>
      <dependency>
        <groupId>org.junit</groupId>
        <artifactId>junit-bom</artifactId>
        <version>${junit.version}</version>
        <type>pom</type>
        <scope>import</scope>
      </dependency>
      <dependency>
        <groupId>com.linecorp.armeria</groupId>
        <artifactId>armeria-bom</artifactId>
        <version>${armeria.version}</version>
        <type>pom</type>
        <scope>import</scope>
      </dependency>
      <dependency>
        <groupId>io.grpc</groupId>
        <artifactId>grpc-bom</artifactId>
        <version>${grpc.version}</version>
        <type>pom</type>
        <scope>import</scope>
      </dependency>
      <dependency>
        <groupId>com.google.protobuf</groupId>
        <artifactId>protobuf-java</artifactId>
        <version>${protobuf.version}</version>
      </dependency>
      <dependency>
        <groupId>com.google.protobuf</groupId>
        <artifactId>protobuf-java-util</artifactId>
        <version>${protobuf.version}</version>
      </dependency>
      <dependency>
        <groupId>org.rocksdb</groupId>
        <artifactId>rocksdbjni</artifactId>
        <version>${rocksdb.version}</version>
      </dependency>
      <dependency>
        <groupId>tools.jackson.core</groupId>
        <artifactId>jackson-core</artifactId>
        <version>${jackson.version}</version>
      </dependency>
      <dependency>
        <groupId>tools.jackson.core</groupId>
        <artifactId>jackson-databind</artifactId>
        <version>${jackson.version}</version>
      </dependency>
      <dependency>
        <!-- Armeria brings an older one, which Jackson 3 does not start with. -->
        <groupId>com.fasterxml.jackson.core</groupId>
        <artifactId>jackson-annotations</artifactId>
        <version>${jackson-annotations.version}</version>
      </dependency>
      <dependency>
        <groupId>net.bytebuddy</groupId>
        <artifactId>byte-buddy</artifactId>
        <version>${byte-buddy.version}</version>
      </dependency>
      <dependency>
        <!-- Armeria brings an older core, which its registry is not made for. -->
        <groupId>io.micrometer</groupId>
        <artifactId>micrometer-bom</artifactId>
        <version>${micrometer.version}</version>
        <type>pom</type>
        <scope>import</scope>
      </dependency>
      <dependency>
        <groupId>io.prometheus</groupId>
        <artifactId>prometheus-metrics-exposition-textformats</artifactId>
        <version>${prometheus-metrics.version}</version>
      </dependency>
      <dependency>
        <groupId>org.hdrhistogram</groupId>
        <artifactId>HdrHistogram</artifactId>
        <version>${hdrhistogram.version}</version>
      </dependency>
      <dependency>
        <groupId>dev.openfeature</groupId>
        <artifactId>sdk</artifactId>
        <version>${openfeature.version}</version>
      </dependency>
      <dependency>
        <groupId>io.opentelemetry</groupId>
        <artifactId>opentelemetry-api</artifactId>
        <version>${opentelemetry.version}</version>
      </dependency>
      <dependency>
        <groupId>io.opentelemetry</groupId>
        <artifactId>opentelemetry-sdk-testing</artifactId>
        <version>${opentelemetry.version}</version>
      </dependency>
      <dependency>
        <groupId>org.slf4j</groupId>
        <artifactId>slf4j-api</artifactId>
        <version>${slf4j.version}</version>
      </dependency>
      <dependency>
        <groupId>ch.qos.logback</groupId>
        <artifactId>logback-classic</artifactId>
        <version>${logback.version}</version>
      </dependency>
      <dependency>
        <groupId>info.picocli</groupId>
        <artifactId>picocli</artifactId>
        <version>${picocli.version}</version>
      </dependency>
      <dependency>
        <groupId>org.jline</groupId>
        <artifactId>jline</artifactId>
        <version>${jline.version}</version>
      </dependency>
      <dependency>
        <groupId>org.luaj</groupId>
        <artifactId>luaj-jse</artifactId>
        <version>${luaj.version}</version>
      </dependency>
      <dependency>
        <groupId>de.siegmar</groupId>
        <artifactId>fastcsv</artifactId>
        <version>${fastcsv.version}</version>
      </dependency>
      <dependency>
        <!-- Over Java's own HTTP client: the others would come with twenty more jars. -->
        <groupId>software.amazon.awssdk</groupId>
        <artifactId>s3</artifactId>
        <version>${awssdk.version}</version>
        <exclusions>
          <exclusion>
            <groupId>software.amazon.awssdk</groupId>
            <artifactId>netty-nio-client</artifactId>
          </exclusion>
          <exclusion>
            <groupId>software.amazon.awssdk</groupId>
            <artifactId>apache-client</artifactId>
          </exclusion>
          <exclusion>
            <groupId>software.amazon.awssdk</groupId>
            <artifactId>apache5-client</artifactId>
          </exclusion>
        </exclusions>
      </dependency>
      <dependency>
        <groupId>software.amazon.awssdk</groupId>
        <artifactId>sts</artifactId>
        <version>${awssdk.version}</version>
        <exclusions>
          <exclusion>
            <groupId>software.amazon.awssdk</groupId>
            <artifactId>netty-nio-client</artifactId>
          </exclusion>
          <exclusion>
            <groupId>software.amazon.awssdk</groupId>
            <artifactId>apache-client</artifactId>
          </exclusion>
          <exclusion>
            <groupId>software.amazon.awssdk</groupId>
            <artifactId>apache5-client</artifactId>
          </exclusion>
        </exclusions>
      </dependency>
      <dependency>
        <groupId>software.amazon.awssdk</groupId>
        <artifactId>sso</artifactId>
        <version>${awssdk.version}</version>
        <exclusions>
          <exclusion>
            <groupId>software.amazon.awssdk</groupId>
            <artifactId>netty-nio-client</artifactId>
          </exclusion>
          <exclusion>
            <groupId>software.amazon.awssdk</groupId>
            <artifactId>apache-client</artifactId>
          </exclusion>
          <exclusion>
            <groupId>software.amazon.awssdk</groupId>
            <artifactId>apache5-client</artifactId>
          </exclusion>
        </exclusions>
      </dependency>
      <dependency>
        <groupId>software.amazon.awssdk</groupId>
        <artifactId>ssooidc</artifactId>
        <version>${awssdk.version}</version>
        <exclusions>
          <exclusion>
            <groupId>software.amazon.awssdk</groupId>
            <artifactId>netty-nio-client</artifactId>
          </exclusion>
          <exclusion>
            <groupId>software.amazon.awssdk</groupId>
            <artifactId>apache-client</artifactId>
          </exclusion>
          <exclusion>
            <groupId>software.amazon.awssdk</groupId>
            <artifactId>apache5-client</artifactId>
          </exclusion>
        </exclusions>
      </dependency>
      <dependency>
        <groupId>software.amazon.awssdk</groupId>
        <artifactId>signin</artifactId>
        <version>${awssdk.version}</version>
        <exclusions>
          <exclusion>
            <groupId>software.amazon.awssdk</groupId>
            <artifactId>netty-nio-client</artifactId>
          </exclusion>
          <exclusion>
            <groupId>software.amazon.awssdk</groupId>
            <artifactId>apache-client</artifactId>
          </exclusion>
          <exclusion>
            <groupId>software.amazon.awssdk</groupId>
            <artifactId>apache5-client</artifactId>
          </exclusion>
        </exclusions>
      </dependency>
      <dependency>
        <groupId>software.amazon.awssdk</groupId>
        <artifactId>url-connection-client</artifactId>
        <version>${awssdk.version}</version>
      </dependency>
      <dependency>
        <groupId>org.jspecify</groupId>
        <artifactId>jspecify</artifactId>
        <version>${jspecify.version}</version>
      </dependency>
      <dependency>
        <groupId>com.tngtech.archunit</groupId>
        <artifactId>archunit</artifactId>
        <version>${archunit.version}</version>
      </dependency>
      <dependency>
        <groupId>com.networknt</groupId>
        <artifactId>json-schema-validator</artifactId>
        <version>${json-schema-validator.version}</version>
        <exclusions>
          <exclusion>
            <groupId>tools.jackson.dataformat</groupId>
            <artifactId>jackson-dataformat-yaml</artifactId>
          </exclusion>
        </exclusions>
      </dependency>
      <dependency>
        <!-- Only for the schema of OpenAPI in its jar, so nothing comes along. -->
        <groupId>io.vertx</groupId>
        <artifactId>vertx-openapi</artifactId>
        <version>${vertx-openapi.version}</version>
        <exclusions>
          <exclusion>
            <groupId>*</groupId>
            <artifactId>*</artifactId>
          </exclusion>
        </exclusions>
      </dependency>
    </dependencies>
  </dependencyManagement>

  <dependencies>
    <dependency>
      <groupId>org.jspecify</groupId>
      <artifactId>jspecify</artifactId>
    </dependency>
    <dependency>
      <groupId>com.google.errorprone</groupId>
      <artifactId>error_prone_annotations</artifactId>
      <version>${errorprone.version}</version>
    </dependency>
    <dependency>
      <groupId>org.junit.jupiter</groupId>
      <artifactId>junit-jupiter</artifactId>
      <scope>test</scope>
    </dependency>
  </dependencies>

  <build>
    <directory>${project.basedir}/${gamut.target}</directory>
    <pluginManagement>
      <plugins>
        <plugin>
          <!-- A connector's jar must not conflict with the libraries of its host. Netty cannot load
               its native libraries under another package name, so these jars use NIO. -->
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-shade-plugin</artifactId>
          <version>3.6.2</version>
          <executions>
            <execution>
              <goals>
                <goal>shade</goal>
              </goals>
              <configuration>
                <shadedArtifactAttached>true</shadedArtifactAttached>
                <shadedClassifierName>all</shadedClassifierName>
                <createDependencyReducedPom>false</createDependencyReducedPom>
                <artifactSet>
                  <includes>
                    <include>dev.gamut:*</include>
                    <include>io.netty:*</include>
                    <include>tools.jackson.core:jackson-core</include>
                  </includes>
                </artifactSet>
                <relocations>
                  <relocation>
                    <pattern>io.netty</pattern>
                    <shadedPattern>dev.gamut.shaded.io.netty</shadedPattern>
                  </relocation>
                  <relocation>
                    <pattern>tools.jackson</pattern>
                    <shadedPattern>dev.gamut.shaded.tools.jackson</shadedPattern>
                  </relocation>
                </relocations>
                <filters>
                  <filter>
                    <artifact>*:*</artifact>
                    <excludes>
                      <exclude>**/module-info.class</exclude>
                      <exclude>META-INF/MANIFEST.MF</exclude>
                      <exclude>META-INF/io.netty.versions.properties</exclude>
                      <!-- They could hide those of the host's own Netty. -->
                      <exclude>META-INF/native/**</exclude>
                      <exclude>META-INF/native-image/**</exclude>
                      <exclude>META-INF/versions/**</exclude>
                    </excludes>
                  </filter>
                </filters>
                <transformers>
                  <transformer implementation="org.apache.maven.plugins.shade.resource.ServicesResourceTransformer"/>
                </transformers>
              </configuration>
            </execution>
          </executions>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-clean-plugin</artifactId>
          <version>3.5.0</version>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-resources-plugin</artifactId>
          <version>3.5.0</version>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-jar-plugin</artifactId>
          <version>3.5.1</version>
          <configuration>
            <archive>
              <manifest>
                <addDefaultImplementationEntries>true</addDefaultImplementationEntries>
              </manifest>
              <manifestEntries>
                <Automatic-Module-Name>${module.name}</Automatic-Module-Name>
              </manifestEntries>
            </archive>
          </configuration>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-dependency-plugin</artifactId>
          <version>3.11.0</version>
        </plugin>
        <plugin>
          <groupId>org.codehaus.mojo</groupId>
          <artifactId>flatten-maven-plugin</artifactId>
          <version>1.10.2</version>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-surefire-plugin</artifactId>
          <version>3.7.0</version>
          <configuration>
            <!-- This collector takes a tenth less processor time than the usual one. -->
            <argLine>${surefire.compiler} -XX:ReservedCodeCacheSize=240m -XX:MetaspaceSize=256m ${surefire.pages} ${surefire.argLine} -XX:+UseSerialGC -Dgamut.testMode=true -ea -Xmx2g --enable-native-access=ALL-UNNAMED  -Dsun.misc.unsafe.memory.access=allow</argLine>
            <!-- Each JVM runs one class at a time, so injected bugs affect no other class. The order
                 is the same everywhere. -->
            <forkCount>${forkCount}</forkCount>
            <!-- A test that hangs fails the run instead of blocking it. -->
            <forkedProcessTimeoutInSeconds>1800</forkedProcessTimeoutInSeconds>
            <!-- Every class that contains tests runs, whatever its name is. -->
            <includes>
              <include>**/*.java</include>
            </includes>
            <!-- JUnit only warns about a test that it cannot run, such as a private method. -->
            <properties>
              <configurationParameters>
                junit.platform.discovery.issue.severity.critical=warning
                junit.platform.discovery.issue.failure.phase=discovery
              </configurationParameters>
            </properties>
            <runOrder>alphabetical</runOrder>
            <failIfNoSpecifiedTests>false</failIfNoSpecifiedTests>
            <trimStackTrace>false</trimStackTrace>
          </configuration>
        </plugin>
      </plugins>
    </pluginManagement>
    <plugins>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-compiler-plugin</artifactId>
        <version>3.16.0</version>
        <configuration>
          <release>${java.release}</release>
          <parameters>true</parameters>
          <showWarnings>true</showWarnings>
          <compilerArgs>
            <arg>-Xlint:all,-path,-processing,-classfile,-serial,-this-escape</arg>
            <arg>-Werror</arg>
            <!-- See tools/launcher/SharedPluginLoader.java. -->
            <arg>-XDprocloader=SharedPluginLoader</arg>
            <arg>-XDcompilePolicy=simple</arg>
            <arg>--should-stop=ifError=FLOW</arg>
            <arg>-XDaddTypeAnnotationsToSymbol=true</arg>
            <arg>-Xplugin:ErrorProne -XepExcludedPaths:.*/generated-.* -XepDisableWarningsInGeneratedCode -Xep:NullAway:ERROR -XepOpt:NullAway:AnnotatedPackages=dev.gamut -XepOpt:NullAway:JSpecifyMode=true -XepOpt:NullAway:HandleTestAssertionLibraries=true -Xep:MissingSummary:OFF -Xep:EnumOrdinal:OFF -Xep:InvalidBlockTag:OFF -Xep:EffectivelyPrivate:OFF -Xep:AssignmentExpression:OFF -Xep:MixedMutabilityReturnType:OFF -Xep:StatementSwitchToExpressionSwitch:OFF</arg>
          </compilerArgs>
          <annotationProcessorPaths>
            <path>
              <groupId>com.google.errorprone</groupId>
              <artifactId>error_prone_core</artifactId>
              <version>${errorprone.version}</version>
            </path>
            <path>
              <groupId>com.uber.nullaway</groupId>
              <artifactId>nullaway</artifactId>
              <version>${nullaway.version}</version>
            </path>
          </annotationProcessorPaths>
          <proc>none</proc>
        </configuration>
      </plugin>
      <plugin>
        <!-- What depends on the locale, time zone or charset of the process is refused: a node
             started under another one would not know its own files again. -->
        <groupId>de.thetaphi</groupId>
        <artifactId>forbiddenapis</artifactId>
        <version>${forbiddenapis.version}</version>
        <configuration>
          <targetVersion>${java.release}</targetVersion>
          <bundledSignatures>
            <bundledSignature>jdk-unsafe</bundledSignature>
          </bundledSignatures>
          <excludes>
            <!-- Generated by protoc. -->
            <exclude>dev/gamut/api/**</exclude>
          </excludes>
          <failOnMissingClasses>false</failOnMissingClasses>
          <ignoreSignaturesOfMissingClasses>true</ignoreSignaturesOfMissingClasses>
        </configuration>
        <executions>
          <execution>
            <goals>
              <goal>check</goal>
              <goal>testCheck</goal>
            </goals>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <!-- What is installed names every library with its version, because Maven ignores the
             dependencyManagement of a dependency. Without it a program that depends on Gamut gets
             the Netty and the Jackson that Armeria asks for beside ours. -->
        <groupId>org.codehaus.mojo</groupId>
        <artifactId>flatten-maven-plugin</artifactId>
        <configuration>
          <outputDirectory>${project.build.directory}</outputDirectory>
          <flattenDependencyMode>all</flattenDependencyMode>
        </configuration>
        <executions>
          <execution>
            <id>flatten</id>
            <phase>prepare-package</phase>
            <goals>
              <goal>flatten</goal>
            </goals>
          </execution>
          <execution>
            <id>flatten-parent</id>
            <phase>prepare-package</phase>
            <goals>
              <goal>flatten</goal>
            </goals>
            <inherited>false</inherited>
            <configuration>
              <flattenMode>resolveCiFriendliesOnly</flattenMode>
              <updatePomFile>true</updatePomFile>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>

  <profiles>
    <profile>
      <!-- Tests in a browser, which .ci/console runs: they want Chromium and Node.js. -->
      <id>browser</id>
      <modules>
        <module>tests/browser</module>
      </modules>
    </profile>
    <profile>
      <!-- Modules with large dependencies that the server and the usual tests do not need. -->
      <id>ecosystem</id>
      <modules>
        <module>integrations/connector</module>
        <module>integrations/kafka</module>
        <module>integrations/spark</module>
        <module>integrations/spring-boot</module>
        <module>tests/ecosystem</module>
      </modules>
    </profile>
    <profile>
      <!-- For a Maven that runs on another JDK, as in an editor; ./gamut runs it on 25, where the
           compiler runs in it and needs no JVM of its own for each module. What it opens to Error
           Prone there stands in .mvn/jvm.config. -->
      <id>other-jdk</id>
      <activation>
        <jdk>!25</jdk>
      </activation>
      <build>
        <plugins>
          <plugin>
            <groupId>org.apache.maven.plugins</groupId>
            <artifactId>maven-toolchains-plugin</artifactId>
            <version>3.3.0</version>
            <executions>
              <execution>
                <goals>
                  <goal>select-jdk-toolchain</goal>
                </goals>
                <configuration>
                  <version>[25,26)</version>
                </configuration>
              </execution>
            </executions>
          </plugin>
          <plugin>
            <groupId>org.apache.maven.plugins</groupId>
            <artifactId>maven-compiler-plugin</artifactId>
            <configuration>
              <fork>true</fork>
              <compilerArgs combine.children="append">
                <arg>-J--add-exports=jdk.compiler/com.sun.tools.javac.api=ALL-UNNAMED</arg>
                <arg>-J--add-exports=jdk.compiler/com.sun.tools.javac.file=ALL-UNNAMED</arg>
                <arg>-J--add-exports=jdk.compiler/com.sun.tools.javac.main=ALL-UNNAMED</arg>
                <arg>-J--add-exports=jdk.compiler/com.sun.tools.javac.model=ALL-UNNAMED</arg>
                <arg>-J--add-exports=jdk.compiler/com.sun.tools.javac.parser=ALL-UNNAMED</arg>
                <arg>-J--add-exports=jdk.compiler/com.sun.tools.javac.processing=ALL-UNNAMED</arg>
                <arg>-J--add-exports=jdk.compiler/com.sun.tools.javac.tree=ALL-UNNAMED</arg>
                <arg>-J--add-exports=jdk.compiler/com.sun.tools.javac.util=ALL-UNNAMED</arg>
                <arg>-J--add-opens=jdk.compiler/com.sun.tools.javac.code=ALL-UNNAMED</arg>
                <arg>-J--add-opens=jdk.compiler/com.sun.tools.javac.comp=ALL-UNNAMED</arg>
                <arg>-J-XX:TieredStopAtLevel=1</arg>
              </compilerArgs>
            </configuration>
          </plugin>
        </plugins>
      </build>
    </profile>
    <profile>
      <!-- The formatter needs a newer JDK than Maven may run on; ./gamut always runs Maven on 25. -->
      <id>format</id>
      <activation>
        <jdk>[21,)</jdk>
      </activation>
      <build>
        <plugins>
          <plugin>
            <groupId>com.diffplug.spotless</groupId>
            <artifactId>spotless-maven-plugin</artifactId>
            <version>3.12.0</version>
            <configuration>
              <java>
                <includes>
                  <include>src/*/java/**/*.java</include>
                </includes>
                <googleJavaFormat>
                  <version>${gjf.version}</version>
                </googleJavaFormat>
              </java>
            </configuration>
            <executions>
              <execution>
                <phase>process-sources</phase>
                <goals>
                  <goal>${format.goal}</goal>
                </goals>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
      <properties>
        <!-- -Dformat.goal=apply rewrites instead of refusing. -->
        <format.goal>check</format.goal>
      </properties>
    </profile>
    <profile>
      <!-- The jars that programs are built with, for `mvn install`: without tests and checks, and with
           sources and Javadoc, which an editor shows. -->
      <id>library</id>
      <properties>
        <gamut.target>target/library</gamut.target>
        <maven.test.skip>true</maven.test.skip>
        <forbiddenapis.skip>true</forbiddenapis.skip>
        <spotless.check.skip>true</spotless.check.skip>
      </properties>
      <build>
        <plugins>
          <plugin>
            <groupId>org.apache.maven.plugins</groupId>
            <artifactId>maven-compiler-plugin</artifactId>
            <configuration>
              <showWarnings>false</showWarnings>
              <compilerArgs combine.self="override">
                <arg>-nowarn</arg>
              </compilerArgs>
              <annotationProcessorPaths combine.self="override"/>
            </configuration>
          </plugin>
          <plugin>
            <!-- Tests of some modules name the tests of others, and Maven looks for their jars: they
                 are empty. -->
            <groupId>org.apache.maven.plugins</groupId>
            <artifactId>maven-jar-plugin</artifactId>
            <configuration>
              <skip>false</skip>
            </configuration>
          </plugin>
          <plugin>
            <groupId>org.apache.maven.plugins</groupId>
            <artifactId>maven-source-plugin</artifactId>
            <version>3.5.0</version>
            <executions>
              <execution>
                <goals>
                  <goal>jar-no-fork</goal>
                </goals>
              </execution>
            </executions>
          </plugin>
          <plugin>
            <groupId>org.apache.maven.plugins</groupId>
            <artifactId>maven-javadoc-plugin</artifactId>
            <version>3.12.0</version>
            <configuration>
              <skip>${javadoc.skip}</skip>
              <doclint>none</doclint>
              <!-- Use the class path: LuaJ is not a valid automatic module. -->
              <legacyMode>true</legacyMode>
              <additionalJOptions>
                <option>-J-XX:TieredStopAtLevel=1</option>
                <option>-J-XX:+UseSerialGC</option>
              </additionalJOptions>
              <quiet>true</quiet>
              <notimestamp>true</notimestamp>
              <detectLinks>false</detectLinks>
              <detectOfflineLinks>false</detectOfflineLinks>
              <excludePackageNames>dev.gamut.client.core.*</excludePackageNames>
            </configuration>
            <executions>
              <execution>
                <goals>
                  <goal>jar</goal>
                </goals>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>
    <profile>
      <!-- What ./gamut runs and tests: javac alone, in Maven's own JVM (which ./gamut makes a 25), without the
           checks. It has its own output folder, so that what it compiled unchecked is never taken
           for checked. -->
      <id>fast</id>
      <properties>
        <gamut.target>target/fast</gamut.target>
        <forbiddenapis.skip>true</forbiddenapis.skip>
        <flatten.skip>true</flatten.skip>
      </properties>
      <build>
        <plugins>
          <plugin>
            <groupId>org.apache.maven.plugins</groupId>
            <artifactId>maven-compiler-plugin</artifactId>
            <configuration>
              <showWarnings>false</showWarnings>
              <compilerArgs combine.self="override">
                <arg>-nowarn</arg>
              </compilerArgs>
              <annotationProcessorPaths combine.self="override"/>
            </configuration>
          </plugin>
        </plugins>
      </build>
    </profile>
  </profiles>
</project>
