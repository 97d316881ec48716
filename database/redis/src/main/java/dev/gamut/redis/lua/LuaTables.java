package dev.gamut.redis.lua;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import org.luaj.vm2.LuaTable;

/// The properties of a table that depend on its storage, which LuaJ does not expose.
final class LuaTables {
  /// In a longer table, searching for the last element would make each append slow.
  private static final int SEARCHED_COUNT_MAX = 64;

  private static final VarHandle ARRAY = field("array");
  private static final VarHandle HASH = field("hash");

  private LuaTables() {}

  private static VarHandle field(String name) {
    try {
      return MethodHandles.privateLookupIn(LuaTable.class, MethodHandles.lookup())
          .unreflectVarHandle(LuaTable.class.getDeclaredField(name));
    } catch (ReflectiveOperationException e) {
      throw new LinkageError("LuaJ has changed the layout of its tables", e);
    }
  }

  static int arrayCapacity(LuaTable table) {
    return ((Object[]) ARRAY.get(table)).length;
  }

  static int hashCapacity(LuaTable table) {
    return ((Object[]) HASH.get(table)).length;
  }

  /// Returns a table's length. Lua does not specify it for `{1, 2, nil, 4}`, but scripts with
  /// optional arguments rely on the 4 of its reference implementation.
  static int length(LuaTable table) {
    int length = table.rawlen();
    int capacity = arrayCapacity(table);
    for (int i = capacity > SEARCHED_COUNT_MAX ? 0 : capacity; i > length; i--) {
      if (!table.rawget(i).isnil()) {
        return table.rawget(i + 1).isnil() ? i : length;
      }
    }
    return length;
  }
}
