package dev.gamut.redis.lua;

import dev.gamut.redis.data.RedisKeyspace;
import dev.gamut.redis.protocol.AttemptAborted;
import dev.gamut.redis.protocol.Resp;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Deque;
import java.util.function.Supplier;
import org.luaj.vm2.Lua;
import org.luaj.vm2.LuaClosure;
import org.luaj.vm2.LuaFunction;
import org.luaj.vm2.LuaValue;
import org.luaj.vm2.Prototype;
import org.luaj.vm2.Varargs;
import org.luaj.vm2.lib.DebugLib;

/// Watches a script at each instruction, and aborts one that takes too much time or memory.
final class LuaBudget extends DebugLib {
  /// Of a string that a script makes.
  static final int STRING_SIZE_MAX = 4 << 20;

  private static final int INSTRUCTIONS_MAX = 20_000_000;

  /// Calls and concatenations are always checked, because they can take much at once.
  private static final int INSTRUCTIONS_PER_CHECK = 256;

  private static final long LIVE_BYTES_MAX = 32 << 20;

  /// The live values are measured after at least this many bytes of allocations.
  private static final long MEASURE_BYTES_MIN = 8 << 20;

  private static final int DEPTH_MAX = 100;

  private final Deque<Frame> frames = new ArrayDeque<>();
  private final LuaOperands operands = new LuaOperands();
  private final RedisKeyspace keys;
  private final LuaValue globals;

  /// Allocations up to this count are not the script's.
  private long baseBytes;

  private int instructions;

  /// After this many bytes of allocations, the live values may exceed the limit.
  private long headroomBytes = LIVE_BYTES_MAX;

  private static final class Frame {
    final Prototype function;
    final LuaClosure closure;
    final Varargs arguments;
    final LuaValue[] registers;

    Frame(LuaClosure closure, Varargs arguments, LuaValue[] registers) {
      this.function = closure.p;
      this.closure = closure;
      this.arguments = arguments;
      this.registers = registers;
    }
  }

  LuaBudget(RedisKeyspace keys, LuaValue globals) {
    this.globals = globals;
    this.keys = keys;
    this.baseBytes = keys.meter().allocatedBytes();
  }

  static void requireSize(long size) {
    if (size > STRING_SIZE_MAX) {
      throw new AttemptAborted("created a string of more than 4 MiB");
    }
  }

  /// Runs a command. The keyspace accounts for its memory, so only its reply counts here.
  Resp ofCommand(Supplier<Resp> command) {
    long before = keys.meter().allocatedBytes();
    Resp reply = command.get();
    baseBytes += Math.max(0, keys.meter().allocatedBytes() - before - reply.weight());
    return reply;
  }

  @Override
  public void onCall(LuaFunction function) {}

  @Override
  public void onCall(LuaClosure closure, Varargs arguments, LuaValue[] registers) {
    if (frames.size() >= DEPTH_MAX) {
      throw new AttemptAborted("has more than 100 nested calls");
    }
    frames.push(new Frame(closure, arguments, registers));
  }

  @Override
  public void onReturn() {
    frames.poll();
  }

  @Override
  public void onInstruction(int counter, Varargs results, int top) {
    operands.restore();
    Frame frame = frames.getFirst();
    int instruction = frame.function.code[counter];
    int opcode = Lua.GET_OPCODE(instruction);
    if (++instructions % INSTRUCTIONS_PER_CHECK == 0
        || opcode == Lua.OP_CALL
        || opcode == Lua.OP_CONCAT) {
      check();
    }
    operands.prepare(instruction, frame.registers, frame.function.k);
  }

  private void check() {
    if (instructions > INSTRUCTIONS_MAX) {
      throw new AttemptAborted("ran for more than 20 million instructions");
    }
    long allocated = keys.meter().allocatedBytes() - baseBytes;
    if (RedisKeyspace.UNRESERVED_BYTES_MAX.isExceededBy(allocated)) {
      keys.reserveMemory();
    }
    if (allocated > headroomBytes) {
      measure();
    }
    keys.checkTime();
  }

  /// Most allocations are temporary, so only what the script can still reach counts.
  private void measure() {
    LuaHeap heap = new LuaHeap();
    heap.add(globals);
    for (Frame frame : frames) {
      heap.add(frame.closure);
      heap.addAll(frame.arguments);
      Arrays.stream(frame.registers).forEach(heap::add);
    }
    long live = heap.measure() + LuaPatternFunctions.bufferedBytes();
    if (live > LIVE_BYTES_MAX) {
      throw new AttemptAborted("used more than 32 MiB of memory");
    }
    headroomBytes = Math.max(MEASURE_BYTES_MIN, LIVE_BYTES_MAX - live);
    baseBytes = keys.meter().allocatedBytes();
  }

  @Override
  public String traceback(int level) {
    return "";
  }
}
