package dev.gamut.wire;

import dev.gamut.base.ByteReader;
import dev.gamut.base.ByteWriter;
import dev.gamut.base.Invariant;
import dev.gamut.base.MalformedException;
import dev.gamut.base.NodeId;
import dev.gamut.model.IndexSpec;
import dev.gamut.model.SynchronousIndex;
import dev.gamut.model.TableId;
import dev.gamut.model.TableSpec;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// A catalog change of a restore, see [dev.gamut.model.TableRestore]. Staged tables are loaded with
/// a [MigrationRequest], which users may send for that purpose only.
///
/// The encoding is a kind (u8) and its fields, in the notation of `OperationCodec`:
///
///     1  stage         TableSpec.writeWithSettings · TableSpec.write? · source text
///     2  add index     table · scope u8 · IndexSpec
///     3  publish       table* · replaces u8
///     4  end           table*
///     5  raise tokens  token
///     6  exclude       table · node
///     7  swap          table*
///     8  undo          catalog version · name text*, sorted
///     9  set indexes   table · (IndexSpec · unique u8)*
public sealed interface RestoreStep {
  /// The operation number of the steps that release 0.5.0 supports.
  int NUMBER = 57;

  /// The operation number of [Swap], [Undo] and [SetSynchronousIndexes].
  int SWAP_NUMBER = 65;

  /// Creates the staged table for `wanted`. Has no effect if one with the same source exists.
  ///
  /// @param before the table before its last conversion; null if it was never converted
  /// @param source identifies the data that is loaded, so that only the same restore resumes it
  record Stage(TableSpec wanted, @Nullable TableSpec before, String source) implements RestoreStep {
    private static final int SOURCE_LENGTH_MAX = 256;

    public Stage {
      Invariant.require(
          !source.isEmpty() && source.length() <= SOURCE_LENGTH_MAX,
          "the source of a restore must have 1 to %d characters",
          SOURCE_LENGTH_MAX);
    }
  }

  /// Adds an index to a staged table. Has no effect if the table has an index of that name.
  record AddIndex(TableId table, IndexSpec index) implements RestoreStep {}

  /// Gives a staged table exactly these synchronous indexes, and starts the build of the new ones.
  /// The table must be loaded, because loading maintains no index rows.
  ///
  /// @param indexes all in the state `BUILDING`
  record SetSynchronousIndexes(TableId table, List<SynchronousIndex> indexes)
      implements RestoreStep {
    public SetSynchronousIndexes {
      indexes = List.copyOf(indexes);
      Invariant.require(
          indexes.stream().allMatch(each -> each.state() == SynchronousIndex.State.BUILDING),
          "a restore must build its indexes");
    }
  }

  /// Lets a leaderless staged table be loaded without a node that is down. The node's replicas are
  /// rebuilt from the others after the table is published.
  record Exclude(TableId table, NodeId node) implements RestoreStep {}

  /// Gives staged tables their names, all or none. Tables that are already published are skipped.
  ///
  /// @param replaces whether a table that has one of the names is renamed; otherwise it is an error
  record Publish(List<TableId> tables, boolean replaces) implements RestoreStep {
    public Publish {
      tables = List.copyOf(tables);
      Invariant.require(
          Set.copyOf(tables).size() == tables.size(), "a table is listed twice: %s", tables);
    }
  }

  /// Publishes tables like a [Publish] that replaces, and records a
  /// [dev.gamut.model.internal.RestoredTableSwap] for each.
  record Swap(List<TableId> tables) implements RestoreStep {
    public Swap {
      tables = List.copyOf(tables);
    }
  }

  /// Reverses a [Swap] for all of its tables or none. Has no effect if it is already undone.
  ///
  /// @param number see [dev.gamut.model.internal.RestoredTableSwap#number]
  /// @param names all names that change hands, for which the caller's privileges are checked
  record Undo(long number, List<String> names) implements RestoreStep {
    public Undo {
      names = List.copyOf(names);
      Invariant.require(!names.isEmpty(), "no tables are listed for replacement %d", number);
    }
  }

  /// Ends the restore of tables: drops those that are staged, and marks the others as finished.
  record End(List<TableId> tables) implements RestoreStep {
    public End {
      tables = List.copyOf(tables);
    }
  }

  /// Makes all later fencing tokens at least `token`. A lock table that issues lower tokens is
  /// dropped, which ends its locks; the next lock creates a new one.
  record RaiseTokens(long token) implements RestoreStep {
    public RaiseTokens {
      Invariant.require(
          token > 0 && token < Long.MAX_VALUE / 2, "invalid fencing token: %d", token);
    }
  }

  /// Returns the number of the operation that carries this step.
  default int operation() {
    return this instanceof Swap || this instanceof Undo || this instanceof SetSynchronousIndexes
        ? SWAP_NUMBER
        : NUMBER;
  }

  default void write(ByteWriter out) {
    switch (this) {
      case Stage(TableSpec wanted, TableSpec before, String source) -> {
        wanted.writeWithSettings(out.u8(1));
        out.optional(before, spec -> spec.write(out)).text(source);
      }
      case AddIndex(TableId table, IndexSpec index) ->
          index.write(out.u8(2).varint(table.value()).u8(index.scope().ordinal()));
      case Publish(List<TableId> tables, boolean replaces) ->
          out.u8(3).list(tables, table -> out.varint(table.value())).bool(replaces);
      case End(List<TableId> tables) -> out.u8(4).list(tables, table -> out.varint(table.value()));
      case RaiseTokens(long token) -> out.u8(5).varint(token);
      case Exclude(TableId table, NodeId node) ->
          out.u8(6).varint(table.value()).varint(node.value());
      case Swap(List<TableId> tables) -> out.u8(7).list(tables, table -> out.varint(table.value()));
      case Undo(long number, List<String> names) -> out.u8(8).varint(number).list(names, out::text);
      case SetSynchronousIndexes(TableId table, List<SynchronousIndex> indexes) ->
          out.u8(9).varint(table.value()).list(indexes, index -> writeIndex(index, out));
    }
  }

  static RestoreStep read(int operation, ByteReader in) throws MalformedException {
    RestoreStep step = in.valid("a step of a restore", RestoreStep::readFields);
    if (step.operation() != operation) {
      throw new MalformedException("the step of a restore does not match operation " + operation);
    }
    return step;
  }

  private static RestoreStep readFields(ByteReader in) throws MalformedException {
    int kind = in.u8();
    return switch (kind) {
      case 1 ->
          new Stage(
              TableSpec.readWithSettings(in), in.bool() ? TableSpec.read(in) : null, in.text());
      case 2 -> {
        TableId table = readTable(in);
        IndexSpec.Scope scope = in.constant("scope of an index", IndexSpec.Scope.values());
        yield new AddIndex(table, IndexSpec.read(in).with(scope));
      }
      case 3 -> new Publish(in.list(1, RestoreStep::readTable), in.bool());
      case 4 -> new End(in.list(1, RestoreStep::readTable));
      case 5 -> new RaiseTokens(in.varint());
      case 6 -> new Exclude(readTable(in), new NodeId(in.natural()));
      case 7 -> new Swap(in.list(1, RestoreStep::readTable));
      case 8 -> new Undo(in.varint(), in.list(1, ByteReader::text));
      case 9 -> new SetSynchronousIndexes(readTable(in), in.list(1, RestoreStep::readIndex));
      default -> throw new MalformedException("unknown step of a restore: " + kind);
    };
  }

  private static void writeIndex(SynchronousIndex index, ByteWriter out) {
    index.index().write(out);
    out.bool(index.isUnique());
  }

  private static SynchronousIndex readIndex(ByteReader in) throws MalformedException {
    IndexSpec index = IndexSpec.read(in).with(IndexSpec.Scope.GLOBAL);
    return new SynchronousIndex(index, in.bool(), SynchronousIndex.State.BUILDING);
  }

  private static TableId readTable(ByteReader in) throws MalformedException {
    return new TableId(in.natural());
  }
}
