package dev.gamut.redis.lua;

import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Deque;
import org.luaj.vm2.Lua;
import org.luaj.vm2.LuaError;
import org.luaj.vm2.LuaNumber;
import org.luaj.vm2.LuaString;
import org.luaj.vm2.LuaTable;
import org.luaj.vm2.LuaValue;

/// Makes LuaJ's operators behave like those of Lua 5.1. LuaJ has no extension point for its
/// conversions and comparisons, so the operands of an instruction are replaced just before it runs
/// and restored before the next one. Scripts have no metatables, so no code runs in between.
final class LuaOperands {
  private final Deque<Saved> saved = new ArrayDeque<>();

  @SuppressWarnings("ArrayRecordComponent") // Refers to the array that is restored.
  private record Saved(LuaValue[] slots, int index, LuaValue value) {}

  /// Compares strings by their unsigned bytes. LuaJ compares signed bytes.
  static int compare(LuaString one, LuaString other) {
    return Arrays.compareUnsigned(
        one.m_bytes,
        one.m_offset,
        one.m_offset + one.m_length,
        other.m_bytes,
        other.m_offset,
        other.m_offset + other.m_length);
  }

  /// Undoes the replacements made for the previous instruction.
  void restore() {
    for (Saved each = saved.poll(); each != null; each = saved.poll()) {
      each.slots[each.index] = each.value;
    }
  }

  /// Replaces the operands of an instruction with ones that give the correct result in LuaJ.
  void prepare(int instruction, LuaValue[] registers, LuaValue[] constants) {
    int a = Lua.GETARG_A(instruction);
    int b = Lua.GETARG_B(instruction);
    int c = Lua.GETARG_C(instruction);
    switch (Lua.GET_OPCODE(instruction)) {
      case Lua.OP_ADD, Lua.OP_SUB, Lua.OP_MUL, Lua.OP_DIV, Lua.OP_MOD, Lua.OP_POW -> {
        LuaValue left = number(operand(b, registers, constants));
        LuaValue right = number(operand(c, registers, constants));
        // LuaJ divides NaN by zero to -inf.
        boolean isNan = Lua.GET_OPCODE(instruction) == Lua.OP_DIV && Double.isNaN(left.todouble());
        replace(b, left, a, registers, constants);
        replace(c, isNan ? left : right, a, registers, constants);
      }
      case Lua.OP_UNM -> replace(b, number(registers[b]), a, registers, constants);
      case Lua.OP_LEN -> {
        if (registers[b] instanceof LuaTable table && LuaTables.length(table) != table.rawlen()) {
          replace(b, LuaValue.valueOf(new byte[LuaTables.length(table)]), a, registers, constants);
        }
      }
      case Lua.OP_LT, Lua.OP_LE -> {
        LuaValue left = operand(b, registers, constants);
        LuaValue right = operand(c, registers, constants);
        if (left instanceof LuaString one && right instanceof LuaString other) {
          replace(b, LuaValue.valueOf(compare(one, other)), -1, registers, constants);
          replace(c, LuaValue.ZERO, -1, registers, constants);
        } else if (left.type() != right.type()) {
          throw new LuaError("attempt to compare " + left.typename() + " with " + right.typename());
        }
      }
      // The registers of these two hold temporary copies, which need no restoring.
      case Lua.OP_FORPREP -> {
        for (int i = a; i <= a + 2; i++) {
          registers[i] = number(registers[i]);
        }
      }
      case Lua.OP_CONCAT -> {
        long size = 0;
        for (int i = b; i <= c; i++) {
          registers[i] = LuaNumbers.toText(registers[i]);
          size += registers[i] instanceof LuaString text ? text.length() : 0;
        }
        LuaBudget.requireSize(size);
      }
      default -> {}
    }
  }

  private static LuaValue operand(int operand, LuaValue[] registers, LuaValue[] constants) {
    return Lua.ISK(operand) ? constants[Lua.INDEXK(operand)] : registers[operand];
  }

  private static LuaValue number(LuaValue value) {
    if (LuaNumbers.toNumber(value) instanceof LuaNumber number) {
      return number;
    }
    throw new LuaError("attempt to perform arithmetic on a " + value.typename() + " value");
  }

  /// @param target the register that receives the result, and so is not restored; -1 for none
  @SuppressWarnings("ReferenceEquality")
  private void replace(
      int operand, LuaValue value, int target, LuaValue[] registers, LuaValue[] constants) {
    LuaValue[] slots = Lua.ISK(operand) ? constants : registers;
    int index = Lua.INDEXK(operand);
    if (slots[index] != value) {
      if (operand != target) {
        saved.push(new Saved(slots, index, slots[index]));
      }
      slots[index] = value;
    }
  }
}
