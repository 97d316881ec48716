package dev.gamut.conformance.model;

import static dev.gamut.conformance.model.Responses.agree;

import dev.gamut.base.Bytes;
import dev.gamut.client.Codec;
import dev.gamut.model.Acknowledgement;
import dev.gamut.model.ConflictPolicy;
import dev.gamut.model.Degradation;
import dev.gamut.model.IndexSpec;
import dev.gamut.model.Quorums;
import dev.gamut.model.TableOption;
import dev.gamut.model.TableOptions;
import dev.gamut.model.TableSpec;
import dev.gamut.model.TimeToLive;
import dev.gamut.model.Value;
import java.util.List;
import java.util.Map;

/// Builds table and index definitions with their factories and with-methods.
final class Definitions {
  private Definitions() {}

  static TableSpec table(Request call) {
    Request options = new Request(call.json().path("options"), call.random());
    Map<String, Object> values =
        Codec.jsonMap(Object.class).decode(Value.document(options.json().toString()));
    TableSpec spec = TableSpec.consensus("draft");
    for (TableOption<?> option : TableOptions.ALL) {
      spec = options.has(option.name()) ? with(spec, option.name(), options) : spec;
    }
    spec = spec.named(call.text("table"));
    agree(TableOptions.create(call.text("table"), values), spec);
    return spec;
  }

  private static TableSpec with(TableSpec spec, String option, Request options) {
    String text = options.json().path(option).asString("");
    Quorums quorums = spec.quorums();
    return switch (option) {
      case "strategy" -> ofStrategy(spec.name(), text);
      case "partitionBy" -> text.equals("range") ? spec.byRange() : spec;
      case "partitions" -> spec.withPartitions(options.number(option));
      case "splitAt" -> split(spec, options.texts(option), options);
      case "replicas" -> replicated(spec, options.number(option), options);
      case "readQuorum" -> spec.with(quorums.with(options.number(option), quorums.write()));
      case "writeQuorum" -> spec.with(quorums.with(quorums.read(), options.number(option)));
      case "sloppy" -> spec.with(quorums.orSloppy());
      case "conditionalOnly" -> spec.with(quorums.onlyConditional());
      case "conflict" -> withConflict(spec, text);
      case "acknowledge" -> spec.with(Acknowledgement.parse(text, 0, ""));
      case "syncReplicas" ->
          spec.with(Acknowledgement.semiSync(options.number(option)).resized(spec.replicaCount()));
      case "whenTooFew" ->
          text.equals("go-on") ? spec.with(orContinue(spec.acknowledgement())) : spec;
      case "ttl" -> spec.withTtl(TimeToLive.parse(text));
      case "changes" -> spec.withChanges(TimeToLive.parse(text));
      case "changeValues" -> spec.withOldValues(!text.equals("new"));
      case "home" -> spec.withHome(text);
      case "reads" -> spec.withLeaseReads(text.equals("lease"));
      case "defaultLevel" -> spec.with(Options.level(text));
      case "whenOverloaded" -> spec.with(degradation(text));
      default -> TableOptions.named(option).set(spec, text);
    };
  }

  private static TableSpec ofStrategy(String name, String strategy) {
    return switch (strategy) {
      case "single-leader" -> TableSpec.singleLeader(name);
      case "multi-leader" -> TableSpec.multiLeader(name);
      case "leaderless" -> TableSpec.leaderless(name);
      case "local" -> TableSpec.local(name);
      default -> TableSpec.consensus(name);
    };
  }

  private static TableSpec split(TableSpec spec, List<String> keys, Request call) {
    return call.either(() -> spec.byRange(keys.toArray(String[]::new)))
        .or(() -> spec.cutAt(keys.stream().map(Bytes::utf8).toList()))
        .run();
  }

  private static TableSpec replicated(TableSpec spec, int count, Request call) {
    return call.either(() -> spec)
        .or(spec.strategy().hasQuorums(), () -> spec.with(Quorums.majorities(count)))
        .run()
        .withReplicas(count);
  }

  private static TableSpec withConflict(TableSpec spec, String policy) {
    return switch (policy) {
      case "last-writer-wins" -> spec.lastWriterWins();
      case "add-wins" -> spec.addWins();
      case "counter" -> spec.counters();
      default -> spec.with(spec.quorums().with(ConflictPolicy.SIBLINGS));
    };
  }

  private static Degradation degradation(String text) {
    Degradation built = Degradation.NONE;
    for (String part : text.split(", ", -1)) {
      built =
          switch (part) {
            case "level=eventual" -> built.withEventualReads();
            case "scans=off" -> built.withoutScans();
            default -> built.alsoByFlag(part.substring("flag=".length()));
          };
    }
    return built;
  }

  static IndexSpec index(Request call) {
    String name = call.text("index");
    String[] fields = call.texts("fields").toArray(String[]::new);
    boolean isGlobal = call.is("is_global");
    IndexSpec.Scope scope = isGlobal ? IndexSpec.Scope.GLOBAL : IndexSpec.Scope.LOCAL;
    return call.either(() -> new IndexSpec(name, List.of(fields)).with(scope))
        .or(isGlobal, () -> IndexSpec.global(name, fields))
        .or(!isGlobal, () -> IndexSpec.local(name, fields))
        .run();
  }

  @SuppressWarnings("deprecation") // Deprecated methods are public too.
  private static Acknowledgement orContinue(Acknowledgement acknowledgement) {
    agree(acknowledgement.orGoOn(), acknowledgement.orContinue());
    return acknowledgement.orContinue();
  }
}
