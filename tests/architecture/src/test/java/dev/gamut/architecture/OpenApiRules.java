package dev.gamut.architecture;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import com.networknt.schema.InputFormat;
import com.networknt.schema.Schema;
import com.networknt.schema.SchemaLocation;
import com.networknt.schema.SchemaRegistry;
import com.networknt.schema.SpecificationVersion;
import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import org.junit.jupiter.api.Test;

/// The description of the HTTP interface is one that tools can read: it keeps to the schema that
/// the OpenAPI Initiative publishes for version 3.1.
final class OpenApiRules {
  private static final String PAGE =
      "database/gateway/src/main/resources/dev/gamut/gateway/http/openapi.json";

  /// The schema lies on the class path, in the jar of vertx-openapi.
  private static final Schema OPEN_API =
      SchemaRegistry.withDefaultDialect(
              SpecificationVersion.DRAFT_2020_12,
              registry ->
                  registry.schemaIdResolvers(
                      ids ->
                          ids.mapPrefix(
                              "https://spec.openapis.org/", "classpath:spec.openapis.org/")))
          .getSchema(SchemaLocation.of("https://spec.openapis.org/oas/3.1/schema-base/2022-10-07"));

  @Test
  void theDescriptionOfTheHttpInterfaceIsValid() throws IOException {
    String page = Files.readString(Sources.ROOT.resolve(PAGE));
    assertEquals(List.of(), OPEN_API.validate(page, InputFormat.JSON));
    String misspelt = page.replaceFirst("\"responses\"", "\"answers\"");
    assertNotEquals(List.of(), OPEN_API.validate(misspelt, InputFormat.JSON));
  }
}
