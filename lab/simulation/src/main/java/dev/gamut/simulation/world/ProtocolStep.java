package dev.gamut.simulation.world;

import dev.gamut.base.PartitionId;
import org.jspecify.annotations.Nullable;

/// A step of a protocol: a message that is about to be sent, or an event on one machine.
///
/// @param name the protocol and the step, separated by dots, such as `Transaction.Prepare.reply`
/// @param to the receiver; the same as `from` for an event
/// @param partition null if the step concerns no particular partition
public record ProtocolStep(
    String name, SimulatedMachine from, SimulatedMachine to, @Nullable PartitionId partition) {
  @Override
  public String toString() {
    return name + " from " + from + " to " + to + (partition == null ? "" : " in " + partition);
  }
}
