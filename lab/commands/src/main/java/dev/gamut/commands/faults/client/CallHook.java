package dev.gamut.commands.faults.client;

import dev.gamut.client.CallListener;
import dev.gamut.client.CallObserver;
import dev.gamut.client.core.Call;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Lets a thread run code between the requests that make up one of its typed Java calls, for
/// example to stall there as it would in a long garbage collection.
public final class CallHook implements CallListener {
  private static final ThreadLocal<Consumer<Call>> HOOK = ThreadLocal.withInitial(() -> _ -> {});

  CallHook() {}

  /// Calls the hook before each later request of the current thread.
  public static void install(Consumer<Call> hook) {
    HOOK.set(hook);
  }

  @Override
  public @Nullable CallObserver begin(Call call) {
    HOOK.get().accept(call);
    return null;
  }

  @Override
  public @Nullable CallObserver beginTransaction() {
    return null;
  }
}
