package dev.gamut.architecture;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import dev.gamut.architecture.Sources.Source;
import dev.gamut.client.core.Call;
import dev.gamut.client.core.SelectiveRead;
import dev.gamut.client.core.SliceScan;
import dev.gamut.gateway.grpc.GrpcMethods;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/// Checks that every interface offers every operation on items, and names the files that a new
/// operation must change. The compiler cannot, because interfaces create calls and do not switch
/// over them.
final class OperationRules {
  /// An operation and its names.
  ///
  /// @param java the method of `Table`
  /// @param rpc the gRPC method
  /// @param http the `operationId` in `openapi.json`
  /// @param command the command that runs it
  /// @param thin the method of the TypeScript client, from which the Python and Go names follow
  private record Operation(
      Class<? extends Call> call,
      String java,
      String rpc,
      String http,
      String command,
      String thin) {}

  private static final List<Operation> OPERATIONS =
      List.of(
          new Operation(Call.Get.class, "get", "Get", "get", "get", "get"),
          new Operation(Call.GetMany.class, "getAll", "BatchGet", "batchGet", "get", "getMany"),
          new Operation(Call.Scan.class, "page", "Scan", "scan", "scan", "scan"),
          new Operation(Call.Query.class, "query", "Query", "query", "query", "query"),
          new Operation(Call.Put.class, "put", "Put", "put", "put", "put"),
          new Operation(Call.Delete.class, "delete", "Delete", "delete", "delete", "delete"),
          new Operation(Call.Update.class, "change", "Update", "change", "update", "change"),
          new Operation(Call.PutMany.class, "putAll", "BatchPut", "batchPut", "import", "putMany"),
          new Operation(
              Call.Transact.class,
              "transaction",
              "Transact",
              "transact",
              "transaction",
              "transact"));

  /// The calls that only the Java client sends, or that wrap a listed one.
  private static final Set<Class<?>> NATIVE_ONLY = Set.of(SelectiveRead.class, SliceScan.class);

  /// The calls that `AsyncTable` does not offer, because their API runs the application's code or
  /// iterates.
  private static final Set<Class<?>> BLOCKING_ONLY = Set.of(Call.Query.class, Call.Transact.class);

  @Test
  void everyCallOnItemsIsListed() {
    Set<String> unlisted = new TreeSet<>();
    Stream.of(Call.ItemRead.class, Call.ItemWrite.class)
        .flatMap(OperationRules::records)
        .filter(call -> !NATIVE_ONLY.contains(call))
        .filter(call -> OPERATIONS.stream().noneMatch(each -> each.call().equals(call)))
        .forEach(call -> unlisted.add(call.getSimpleName()));
    assertEquals(Set.of(), unlisted, "list these calls in OperationRules");
  }

  @Test
  void everyInterfaceOffersEveryOperation() {
    List<String> missing = new ArrayList<>();
    for (Operation each : OPERATIONS) {
      String method = "public .* " + each.java() + "\\(";
      expect(missing, "client/(Table|Gamut).java", method);
      if (!BLOCKING_ONLY.contains(each.call())) {
        expect(missing, "client/AsyncTable.java", method);
      }
      String creation = "Call\\." + each.call().getSimpleName() + "[( ]";
      expect(missing, "gateway/http/\\w+(Routes|Json).java", creation);
      expect(missing, "openapi.json", "\"operationId\": \"" + each.http() + "\"");
      expect(missing, "gamut.proto", "rpc " + each.rpc() + "\\(");
      expect(missing, "GamutGrpcService.java", "(?i)public void " + each.rpc() + "\\(");
      expect(missing, "cli/(data|importing)/\\w+.java", "name = \"" + each.command() + "\"");
      expect(missing, "cli/Commands.java", "entry\\(\"" + each.command() + "\"");
      String snakeCase = each.thin().replaceAll("([A-Z])", "_$1");
      expect(missing, "gamutdb/_sync.py", "(?i)def " + snakeCase + "(ion)?[(\\[]");
      expect(missing, "gamutdb/_async.py", "(?i)def " + snakeCase + "(ion)?[(\\[]");
      expect(
          missing, "typescript/src/(table|client).ts", "^  (async )?" + each.thin() + "(ion)?[(<]");
      expect(
          missing,
          "clients/go/\\w+.go",
          "(?i)^func \\(. \\*(Table|Client)\\) " + each.thin() + "\\(");
    }
    assertEquals(List.of(), missing);
  }

  @Test
  void everyOperationAcceptsAnIdempotencyKeyOverGrpc() {
    for (Operation each : OPERATIONS) {
      assertFalse(
          GrpcMethods.rejectsIdempotencyKey("/gamut.v1.Gamut/" + each.rpc()),
          "add an operation_id to the request, or list a read in GrpcMethods: " + each.rpc());
    }
  }

  private static Stream<Class<?>> records(Class<?> family) {
    return family.isSealed()
        ? Stream.of(family.getPermittedSubclasses()).flatMap(OperationRules::records)
        : Stream.of(family);
  }

  /// Adds to `missing` unless a file whose path ends in `file` has a line that contains `line`.
  private static void expect(List<String> missing, String file, String line) {
    Pattern path = Pattern.compile(file + "$");
    if (Sources.all().stream()
        .filter(source -> !source.isTest() && path.matcher(source.path()).find())
        .map(Source::lines)
        .flatMap(List::stream)
        .noneMatch(Pattern.compile(line).asPredicate())) {
      missing.add(file + " lacks " + line);
    }
  }
}
