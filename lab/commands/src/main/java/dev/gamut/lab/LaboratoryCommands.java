package dev.gamut.lab;

import dev.gamut.cli.Main.MoreCommands;
import dev.gamut.lab.bench.BenchCommand;
import dev.gamut.lab.bench.YcsbCommand;
import dev.gamut.lab.capacity.CapacityCommand;
import dev.gamut.lab.check.CheckCommand;
import dev.gamut.lab.demo.DemoCommand;
import dev.gamut.lab.faults.FaultTestCommand;
import dev.gamut.lab.latency.LatencyCommand;
import dev.gamut.lab.latency.LatencyCommand.LevelsCommand;
import dev.gamut.lab.live.LabCommand;
import dev.gamut.lab.scale.ScaleCommand;
import dev.gamut.lab.simulate.SimulateCommand;
import dev.gamut.lab.verify.VerifyCommand;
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
