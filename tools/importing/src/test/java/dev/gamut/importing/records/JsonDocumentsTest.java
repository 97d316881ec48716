package dev.gamut.importing.records;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.base.Bytes;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class JsonDocumentsTest {
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '%',
      value = {
        "[1]|not a JSON object",
        "{\"id\":[1]}|field id is neither a string nor a number",
        "{\"id\":\"\"}|field id is empty",
        "{\"name\":\"x\"}|missing field id",
        "{\"id\":1} {}|unexpected content after the JSON object"
      })
  void aLineWithoutAKeySaysWhy(String line, String error) {
    assertEquals(error, JsonDocuments.keyOf(Bytes.utf8(line), "id", null).error());
  }

  @Test
  void whatIsWrongIsSaidWithoutSettingsOfTheParser() {
    assertEquals(
        "invalid JSON: Non-standard token 'NaN'",
        JsonDocuments.keyOf(Bytes.utf8("{\"id\":NaN}"), "id", null).error());
    assertEquals(
        "invalid JSON: Unexpected character ('/' (code 47)): maybe a (non-standard) comment?",
        JsonDocuments.keyOf(Bytes.utf8("// from the shop"), "id", null).error());
  }

  @Test
  void brokenJsonSaysWhereItBroke() {
    String error = JsonDocuments.keyOf(Bytes.utf8("{\"id\": nope}"), "id", null).error();
    assertTrue(error.startsWith("invalid JSON: "), error);
  }

  @Test
  void keysAreTextOrNumbersAsTheyAreWritten() {
    JsonDocuments.Keyed keyed =
        JsonDocuments.keyOf(Bytes.utf8("{\"at\":{\"id\":7},\"id\":\"a\",\"n\":1.50}"), "id", "n");
    assertEquals(new JsonDocuments.Keyed("a", "1.50", ""), keyed);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '%',
      value = {
        "{\"user\":{\"id\":7}}|user.id|7",
        "{\"user\":{\"id\":7},\"user.id\":8}|user.id|8",
        "{\"user.id\":8,\"user\":{\"id\":7}}|user.id|8",
        "{\"a\":{\"b.c\":1,\"b\":{\"c\":2}}}|a.b.c|1",
        "{\"a\":{\"b\":{\"c\":2}},\"a.b\":{\"c\":3}}|a.b.c|3",
        "{\"_id\":{\"$oid\":\"64b0c0ff\"}}|_id|64b0c0ff",
        "{\"_id\":{\"$oid\":\"64b0c0ff\"}}|_id.$oid|64b0c0ff",
        "{\"_id\":{\"$numberLong\":\"9007199254740993\"}}|_id|9007199254740993",
        "{\"_id\":{\"$numberInt\":\"-4\"}}|_id|-4",
        "{\"_id\":{\"$numberDecimal\":\"1.50\"}}|_id|1.50",
        "{\"_id\":{\"$uuid\":\"73ffd264-44b3-4c69-90e8-e7d1dfc035d4\"}}|_id"
            + "|73ffd264-44b3-4c69-90e8-e7d1dfc035d4",
        "{\"_id\":{\"$binary\":{\"base64\":\"c//SZESzTGmQ6OfR38A11A==\",\"subType\":\"04\"}}}|_id"
            + "|73ffd264-44b3-4c69-90e8-e7d1dfc035d4",
        "{\"_id\":{\"$binary\":{\"base64\":\"AAE=\",\"subType\":\"00\"}}}|_id|AAE=",
        "{\"_id\":{\"at\":{\"$date\":\"2019-08-11T17:54:14.692Z\"}}}|_id.at"
            + "|2019-08-11T17:54:14.692Z",
        "{\"at\":{\"$date\":\"2019-08-11T17:54:14Z\"}}|at|2019-08-11T17:54:14.000Z",
        "{\"at\":{\"$date\":\"2019-08-11T19:54:14.5+02:00\"}}|at|2019-08-11T17:54:14.500Z",
        "{\"at\":{\"$date\":{\"$numberLong\":\"1565546054692\"}}}|at|2019-08-11T17:54:14.692Z",
        "{\"at\":{\"$date\":1565546054692}}|at|2019-08-11T17:54:14.692Z"
      })
  void aKeyMayLieWithinObjects(String document, String path, String key) {
    JsonDocuments.Keyed keyed = JsonDocuments.keyOf(Bytes.utf8(document), path, null);
    assertEquals(new JsonDocuments.Keyed(key, null, ""), keyed);
    String both = "{\"id\":1," + document.substring(1);
    assertEquals(
        new JsonDocuments.Keyed("1", key, ""), JsonDocuments.keyOf(Bytes.utf8(both), "id", path));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '%',
      value = {
        "{\"user\":{\"id\":7}}|user|field user is neither a string nor a number",
        "{\"user\":{\"$oid\":\"a\",\"b\":1}}|user|field user is neither a string nor a number",
        "{\"user\":[{\"id\":7}]}|user.id|missing field user.id",
        "{\"user\":7}|user.id|missing field user.id"
      })
  void whatIsNoKeyWithinObjectsIsNamed(String document, String path, String error) {
    assertEquals(error, JsonDocuments.keyOf(Bytes.utf8(document), path, null).error());
  }

  @Test
  void fieldsWithinObjectsAreNamedByTheirPaths() {
    String document = "{\"_id\":{\"$oid\":\"a\"},\"user\":{\"id\":7,\"at\":{\"x\":1}},\"n\":[1]}";
    assertEquals(
        List.of("_id", "user.id", "user.at.x", "n"), JsonDocuments.fields(Bytes.utf8(document)));
  }

  @Test
  void aDocumentIsOneJsonValueAndNothingElse() {
    assertNull(JsonDocuments.error(Bytes.utf8(" {\"a\": [1, 2]} ")));
    assertNotNull(JsonDocuments.error(Bytes.utf8("{} {}")));
    assertNotNull(JsonDocuments.error(Bytes.EMPTY));
    assertNotNull(JsonDocuments.error(Bytes.utf8("[".repeat(40) + "]".repeat(40))));
  }
}
