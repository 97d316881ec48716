package dev.gamut.contract.check;

import dev.gamut.contract.driver.ContractFault;
import java.util.Collection;
import java.util.List;

/// The connections between nodes that none of some faults interrupts.
record UninterruptedLinks(List<ContractFault> faults) {
  /// Returns whether the entry node reaches one of `size` members that all reach each other.
  boolean reaches(String entry, Collection<String> members, int size) {
    return members.stream()
        .anyMatch(first -> connects(entry, first) && hasClique(first, members, size));
  }

  private boolean hasClique(String first, Collection<String> members, int size) {
    List<String> rest =
        members.stream().filter(other -> !other.equals(first) && connects(first, other)).toList();
    return size == 1
        || (size <= members.size()
            && rest.stream().anyMatch(next -> hasClique(next, rest, size - 1)));
  }

  /// Returns whether no node can relay between two others.
  boolean separates(String one, String other, Collection<String> nodes) {
    return connects(one, one)
        && connects(other, other)
        && nodes.stream().noneMatch(relay -> connects(one, relay) && connects(relay, other));
  }

  boolean connects(String one, String other) {
    return faults.stream()
        .noneMatch(
            fault ->
                fault.nodes().contains(one)
                    || fault.nodes().contains(other)
                    || fault.cuts().contains(List.of(one, other))
                    || fault.cuts().contains(List.of(other, one)));
  }

  /// Returns whether the faults specify everything that they interrupt.
  boolean areKnown() {
    return faults.stream().noneMatch(fault -> fault.kind() == ContractFault.Kind.OTHER);
  }
}
