package dev.gamut.contract.generator;

import dev.gamut.base.RandomSource;
import java.util.List;

/// Random choices of one task.
record ContractRandomChoices(RandomSource source) implements RandomSource {
  @Override
  public long nextLong() {
    return source.nextLong();
  }

  ContractRandomChoices split() {
    return new ContractRandomChoices(RandomSource.seeded(nextLong()));
  }

  <T> T pick(List<T> choices) {
    return choices.get(below(choices.size()));
  }
}
