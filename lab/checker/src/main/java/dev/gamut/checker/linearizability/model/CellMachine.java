package dev.gamut.checker.linearizability.model;

import dev.gamut.checker.linearizability.model.CellOperation.Transition;
import dev.gamut.checker.linearizability.problem.ModelMachine;
import dev.gamut.checker.linearizability.problem.ModelMachineRange;
import java.util.Arrays;
import java.util.List;

/// One cell that holds a value with a version: the machine of every register, of a key of a store,
/// and of a lock. A state is what the cell holds.
final class CellMachine implements ModelMachine {
  private record Content(int value, int version) {}

  private static final int NO_EFFECT = -1;

  private final CellNames names;
  private final int[] valueOf;
  private final ModelMachineRange[] reach;
  private final int[] versionOf;
  private final int[] wantedValue;
  private final int[] wantedVersion;
  private final boolean[] negated;
  private final int[] effect;

  /// The value that was written with each version; -1 for a version that nobody gave.
  private final int[] valueOfVersion;

  CellMachine(CellNames names, List<Transition> transitions) {
    this.names = names;
    int count = transitions.size();
    wantedValue = new int[count];
    wantedVersion = new int[count];
    negated = new boolean[count];
    effect = new int[count];
    ValueInterner<Content> contents = new ValueInterner<>();
    contents.of(new Content(CellOperation.ABSENT, CellOperation.UNSEEN));
    for (int i = 0; i < count; i++) {
      Transition each = transitions.get(i);
      wantedValue[i] = each.wantedValue();
      wantedVersion[i] = each.wantedVersion();
      negated[i] = each.negated();
      effect[i] =
          each.writes() ? contents.of(new Content(each.value(), each.version())) : NO_EFFECT;
    }
    valueOf = contents.all.stream().mapToInt(Content::value).toArray();
    reach =
        contents.all.stream()
            .map(each -> ModelMachineRange.of(each.value()))
            .toArray(ModelMachineRange[]::new);
    versionOf = contents.all.stream().mapToInt(Content::version).toArray();
    valueOfVersion = new int[names.versionCount()];
    Arrays.fill(valueOfVersion, -1);
    contents.all.forEach(each -> valueOfVersion[each.version()] = each.value());
  }

  @Override
  public int step(int state, int transition) {
    int value = wantedValue[transition];
    int version = wantedVersion[transition];
    boolean met =
        (value == CellOperation.ANY || value == valueOf[state])
            && (version == CellOperation.ANY || version == versionOf[state]);
    boolean unconditional = value == CellOperation.ANY && version == CellOperation.ANY;
    if (!unconditional && met == negated[transition]) {
      return ILLEGAL;
    }
    return effect[transition] == NO_EFFECT ? state : effect[transition];
  }

  @Override
  public boolean observes(int transition) {
    return effect[transition] == NO_EFFECT;
  }

  @Override
  public boolean overwrites(int transition) {
    return wantedValue[transition] == CellOperation.ANY
        && wantedVersion[transition] == CellOperation.ANY
        && effect[transition] != NO_EFFECT;
  }

  @Override
  public int things() {
    return names.valueCount();
  }

  @Override
  public int holds(int state) {
    return valueOf[state];
  }

  @Override
  public int needs(int transition) {
    if (negated[transition]) {
      return -1;
    }
    int version = wantedVersion[transition];
    return version == CellOperation.ANY ? wantedValue[transition] : valueOfVersion[version];
  }

  @Override
  public int brings(int transition) {
    return effect[transition] == NO_EFFECT ? -1 : valueOf[effect[transition]];
  }

  @Override
  public ModelMachineRange reach(int state) {
    return reach[state];
  }

  /// What needs a value to bring the same one does not bring it back.
  @Override
  public ModelMachineRange brought(int transition) {
    return brings(transition) == needs(transition)
        ? ModelMachineRange.NONE
        : ModelMachineRange.of(brings(transition));
  }

  @Override
  public String show(int state) {
    return names.show(valueOf[state], versionOf[state]);
  }
}
