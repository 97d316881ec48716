package dev.gamut.checker.linearizability.problem;

/// Some of the things of a [ModelMachine], numbered one after another.
///
/// @param from the first
/// @param to one more than the last
public record ModelMachineRange(int from, int to) {
  public static final ModelMachineRange NONE = new ModelMachineRange(0, 0);

  public static ModelMachineRange of(int thing) {
    return thing < 0 ? NONE : new ModelMachineRange(thing, thing + 1);
  }

  public boolean isEmpty() {
    return from >= to;
  }

  public boolean has(int thing) {
    return from <= thing && thing < to;
  }

  public boolean hasAll(ModelMachineRange other) {
    return other.isEmpty() || (from <= other.from && other.to <= to);
  }
}
