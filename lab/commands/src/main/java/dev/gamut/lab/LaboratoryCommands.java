package dev.gamut.lab;

import dev.gamut.cli.Main.MoreCommands;
import dev.gamut.lab.bench.BenchCommand;
import dev.gamut.lab.capacity.CapacityCommand;
import dev.gamut.lab.check.CheckCommand;
import dev.gamut.lab.demo.DemoCommand;
import dev.gamut.lab.faults.FaultTestCommand;
import dev.gamut.lab.latency.LatencyCommand;
import dev.gamut.lab.latency.LatencyCommand.LevelsCommand;
import dev.gamut.lab.live.LabCommand;
import dev.gamut.lab.scale.ScaleCommand;
import dev.gamut.lab.simulate.SimulateCommand;
import java.util.Map;

/// The commands that prove, measure and teach.
public final class LaboratoryCommands implements MoreCommands {
  @Override
  public Map<String, Class<?>> commands() {
    return Map.of(
        "demo", DemoCommand.class,
        "lab", LabCommand.class,
        "simulate", SimulateCommand.class,
        "fault-test", FaultTestCommand.class,
        "scale-test", ScaleCommand.class,
        "check", CheckCommand.class,
        "levels", LevelsCommand.class,
        "latency", LatencyCommand.class,
        "capacity", CapacityCommand.class,
        "bench", BenchCommand.class);
  }
}
