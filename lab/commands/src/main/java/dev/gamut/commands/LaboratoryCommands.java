package dev.gamut.commands;

import dev.gamut.cli.Main.MoreCommands;
import dev.gamut.commands.bench.BenchCommand;
import dev.gamut.commands.bench.YcsbCommand;
import dev.gamut.commands.capacity.CapacityCommand;
import dev.gamut.commands.check.CheckCommand;
import dev.gamut.commands.faults.FaultTestCommand;
import dev.gamut.commands.latency.LatencyCommand;
import dev.gamut.commands.latency.LatencyCommand.LevelsCommand;
import dev.gamut.commands.scale.ScaleCommand;
import dev.gamut.commands.simulate.SimulateCommand;
import dev.gamut.commands.verify.VerifyCommand;
import dev.gamut.tutorial.demo.DemoCommand;
import dev.gamut.tutorial.live.LabCommand;
import java.util.Map;

/// The commands that prove, measure and teach.
public final class LaboratoryCommands implements MoreCommands {
  @Override
  public Map<String, Class<?>> commands() {
    return Map.ofEntries(
        Map.entry("demo", DemoCommand.class),
        Map.entry("lab", LabCommand.class),
        Map.entry("verify", VerifyCommand.class),
        Map.entry("simulate", SimulateCommand.class),
        Map.entry("fault-test", FaultTestCommand.class),
        Map.entry("scale-test", ScaleCommand.class),
        Map.entry("check", CheckCommand.class),
        Map.entry("levels", LevelsCommand.class),
        Map.entry("latency", LatencyCommand.class),
        Map.entry("capacity", CapacityCommand.class),
        Map.entry("bench", BenchCommand.class),
        Map.entry("ycsb", YcsbCommand.class));
  }
}
