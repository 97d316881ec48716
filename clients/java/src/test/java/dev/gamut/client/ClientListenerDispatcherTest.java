package dev.gamut.client;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

final class ClientListenerDispatcherTest {
  @Test
  void oneThatThrowsHarmsNobodyElse() {
    ClientListenerDispatcher<String> listeners = new ClientListenerDispatcher<>();
    List<String> heard = new ArrayList<>();
    listeners.add(
        news -> {
          throw new IllegalStateException("planted: " + news);
        });
    listeners.add(heard::add);
    listeners.publish("a");
    listeners.publish("b");
    assertEquals(List.of("a", "b"), heard);
  }
}
