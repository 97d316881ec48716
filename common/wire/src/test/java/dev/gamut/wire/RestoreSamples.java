package dev.gamut.wire;

import dev.gamut.base.NodeId;
import dev.gamut.base.RandomSource;
import dev.gamut.model.IndexSpec;
import dev.gamut.model.ModelSamples;
import dev.gamut.model.SynchronousIndex;
import dev.gamut.model.TableId;
import dev.gamut.model.TableSpec;
import java.util.List;

/// Random catalog changes of restores and renames.
final class RestoreSamples {
  private RestoreSamples() {}

  static CatalogChange change(RandomSource entropy) {
    if (entropy.chance(0.1)) {
      return new CatalogChange.PrepareNameChange(
          new CatalogChange.DropTable("t"), entropy.below(999));
    }
    return entropy.chance(0.2)
        ? new CatalogChange.RenameTable("t" + entropy.below(99), "u" + entropy.below(99))
        : new CatalogChange.OfRestore(step(entropy));
  }

  private static RestoreStep step(RandomSource entropy) {
    TableId table = new TableId(entropy.below(9_000));
    List<TableId> tables = List.of(table, new TableId(table.value() + 1 + entropy.below(300)));
    TableSpec before = entropy.chance(0.5) ? TableSpec.leaderless("t").forNodes(3) : null;
    IndexSpec.Scope scope = entropy.chance(0.5) ? IndexSpec.Scope.LOCAL : IndexSpec.Scope.GLOBAL;
    return switch (entropy.below(9)) {
      case 0 -> new RestoreStep.Stage(ModelSamples.spec(entropy), before, "backup/t");
      case 1 -> new RestoreStep.AddIndex(table, ModelSamples.index(entropy).with(scope));
      case 2 -> new RestoreStep.Publish(tables, entropy.chance(0.5));
      case 3 -> new RestoreStep.End(tables);
      case 4 -> new RestoreStep.Exclude(table, new NodeId(1 + entropy.below(200)));
      case 5 -> new RestoreStep.Swap(tables);
      case 6 -> new RestoreStep.Undo(entropy.below(9_000), List.of("t", "u"));
      case 7 -> {
        IndexSpec index = ModelSamples.index(entropy).with(IndexSpec.Scope.GLOBAL);
        yield new RestoreStep.SetSynchronousIndexes(
            table,
            List.of(
                new SynchronousIndex(index, entropy.chance(0.5), SynchronousIndex.State.BUILDING)));
      }
      default -> new RestoreStep.RaiseTokens(1L + entropy.below(Integer.MAX_VALUE));
    };
  }
}
