package dev.gamut.redis.lua;

import java.util.ArrayDeque;
import java.util.Collections;
import java.util.Deque;
import java.util.IdentityHashMap;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.luaj.vm2.LuaClosure;
import org.luaj.vm2.LuaFunction;
import org.luaj.vm2.LuaNumber;
import org.luaj.vm2.LuaString;
import org.luaj.vm2.LuaTable;
import org.luaj.vm2.LuaValue;
import org.luaj.vm2.UpValue;
import org.luaj.vm2.Varargs;

/// Estimates the memory that a script can still reach, by traversing its values.
final class LuaHeap {
  private static final int OBJECT_BYTES = 48;
  private static final int REFERENCE_BYTES = 8;

  /// Shorter strings are counted for each reference, which is cheaper than remembering them.
  private static final int SHARED_SIZE_MIN = 256;

  private final Set<Object> seen = Collections.newSetFromMap(new IdentityHashMap<>());
  private final Deque<LuaValue> unvisited = new ArrayDeque<>();
  private long bytes;

  /// A library function that retains values.
  interface Holder {
    Varargs held();
  }

  void addAll(Varargs values) {
    bytes += (long) REFERENCE_BYTES * values.narg();
    for (int i = 1; i <= values.narg(); i++) {
      add(values.arg(i));
    }
  }

  void add(@Nullable LuaValue value) {
    if (value == null) {
      return;
    }
    switch (value) {
      case LuaString text -> {
        int size = text.m_bytes.length;
        bytes += OBJECT_BYTES + (size < SHARED_SIZE_MIN || seen.add(text.m_bytes) ? size : 0);
      }
      case LuaNumber _ -> bytes += OBJECT_BYTES / 2;
      case LuaTable _, LuaFunction _ -> {
        if (seen.add(value)) {
          bytes += 2 * OBJECT_BYTES;
          unvisited.push(value);
        }
      }
      default -> {}
    }
  }

  /// Returns the size of the added values, and of all that they refer to.
  long measure() {
    while (!unvisited.isEmpty()) {
      switch (unvisited.pop()) {
        case LuaTable table -> addEntries(table);
        case LuaClosure closure -> {
          for (UpValue each : closure.upValues) {
            bytes += OBJECT_BYTES;
            add(each == null ? null : each.getValue());
          }
        }
        case Holder holder -> addAll(holder.held());
        default -> {}
      }
    }
    return bytes;
  }

  /// The capacity of a table remains when its entries are removed.
  private void addEntries(LuaTable table) {
    bytes += (long) REFERENCE_BYTES * LuaTables.arrayCapacity(table);
    bytes += (long) OBJECT_BYTES * LuaTables.hashCapacity(table);
    for (Varargs entry = table.next(LuaValue.NIL);
        !entry.arg1().isnil();
        entry = table.next(entry.arg1())) {
      add(entry.arg1() instanceof LuaNumber ? null : entry.arg1());
      add(entry.arg(2));
    }
  }
}
