package dev.gamut.node.statemachine;

/// Creates commands as the logs of earlier releases contain them.
public final class EarlierCommands {
  private EarlierCommands() {}

  public static Command inFormat1(Command command) {
    return new Command(command.epoch(), command.id(), command.operation(), 1);
  }
}
