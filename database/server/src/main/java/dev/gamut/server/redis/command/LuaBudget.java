package dev.gamut.server.redis.command;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.function.Supplier;
import org.luaj.vm2.LuaClosure;
import org.luaj.vm2.LuaFunction;
import org.luaj.vm2.LuaValue;
import org.luaj.vm2.Prototype;
import org.luaj.vm2.Varargs;
import org.luaj.vm2.lib.DebugLib;

/// Watches a script at each instruction, and ends one that takes too much of the thread that it
/// shares with other Redis clients, or of the node's memory.
final class LuaBudget extends DebugLib {
  /// Of a string that a script makes.
  static final int STRING_SIZE_MAX = 4 << 20;

  private static final int INSTRUCTIONS_MAX = 1_000_000;
  private static final long ALLOCATED_BYTES_MAX = 32 << 20;
  private static final long NANOS_MAX = 2_000_000_000;
  private static final int DEPTH_MAX = 100;

  private final Deque<Frame> frames = new ArrayDeque<>();
  private final LuaOperands operands = new LuaOperands();
  private final long endNanos = System.nanoTime() + NANOS_MAX;
  private long allocatedMax = Keyspace.allocatedBytes() + ALLOCATED_BYTES_MAX;
  private int instructions;

  private static final class Frame {
    final Prototype function;
    final LuaValue[] registers;

    Frame(Prototype function, LuaValue[] registers) {
      this.function = function;
      this.registers = registers;
    }
  }

  static void requireSize(long size) {
    if (size > STRING_SIZE_MAX) {
      throw new AttemptAborted("created a string of more than 4 MiB");
    }
  }

  /// Most of what a command takes is free again when it returns: it counts for a quarter.
  <T> T ofCommand(Supplier<T> command) {
    long before = Keyspace.allocatedBytes();
    T result = command.get();
    allocatedMax += (Keyspace.allocatedBytes() - before) / 4 * 3;
    return result;
  }

  @Override
  public void onCall(LuaFunction function) {}

  @Override
  public void onCall(LuaClosure closure, Varargs arguments, LuaValue[] registers) {
    if (frames.size() >= DEPTH_MAX) {
      throw new AttemptAborted("has more than 100 nested calls");
    }
    frames.push(new Frame(closure.p, registers));
  }

  @Override
  public void onReturn() {
    frames.poll();
  }

  @Override
  public void onInstruction(int counter, Varargs results, int top) {
    operands.restore();
    if (++instructions > INSTRUCTIONS_MAX || System.nanoTime() - endNanos > 0) {
      throw new AttemptAborted("ran for more than a million instructions, or two seconds");
    }
    if (Keyspace.allocatedBytes() > allocatedMax) {
      throw new AttemptAborted("used more than 32 MiB of memory");
    }
    Frame frame = frames.getFirst();
    operands.prepare(frame.function.code[counter], frame.registers, frame.function.k);
  }

  @Override
  public String traceback(int level) {
    return "";
  }
}
