package dev.gamut.integration;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.client.Documents;
import dev.gamut.client.Gamut;
import dev.gamut.client.GamutException;
import dev.gamut.client.Table;
import dev.gamut.client.WriteOptions;
import dev.gamut.model.Change;
import dev.gamut.model.DocumentChange;
import dev.gamut.model.Filter;
import dev.gamut.model.Key;
import dev.gamut.model.Value;
import dev.gamut.testkit.GamutCluster;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.function.Executable;

/// Every write method of the Java client throws if a unique index rejects its write.
@GamutCluster(nodes = 3)
@Timeout(180)
final class DuplicateValuesTest {
  private static final User ANN = new User("ann@example.com");
  private static final Value ANNS = Value.document("{\"email\":\"ann@example.com\"}");
  private static final DocumentChange TO_ANNS = Change.set("email", ANN.email());
  private static final Key OWNER = Key.of("ann", "1");
  private static final Key BOB = Key.of("bob");
  private static final WriteOptions PLAIN = WriteOptions.DEFAULT;

  record User(String email) {}

  private static Documents<User> users(Table table) {
    Documents<User> users = table.as(User.class);
    users.openUniqueIndex("by-email", "email");
    users.put(OWNER, ANN);
    users.put(BOB, new User("bob@example.com"));
    return users;
  }

  private static Object join(CompletableFuture<?> future) {
    try {
      return future.join();
    } catch (CompletionException e) {
      throw e.getCause() instanceof GamutException cause ? cause : e;
    }
  }

  private static GamutException.DuplicateValueException assertDuplicate(Executable write) {
    var thrown = assertThrows(GamutException.DuplicateValueException.class, write);
    assertEquals("by-email", thrown.index());
    assertEquals(OWNER, thrown.existingKey());
    assertEquals("duplicate", thrown.reason().label());
    return thrown;
  }

  @Test
  void everyWriteMethodThrows(Table table) {
    Documents<User> users = users(table);
    Filter any = Filter.exists("email");
    List<Callable<Object>> writes =
        List.of(
            () -> table.put(BOB, ANNS),
            () -> table.put(Key.of("new"), ANNS, WriteOptions.ifAbsent()),
            () -> table.putAll(Map.of(BOB, ANNS), PLAIN).getFirst().get(),
            () -> table.change(BOB, TO_ANNS, PLAIN),
            () -> table.update(BOB, _ -> ANNS),
            () -> table.ifFields(any).put(BOB, ANNS, PLAIN),
            () -> table.ifFields(any).change(BOB, TO_ANNS, PLAIN),
            () -> table.returningOld().put(BOB, ANNS, PLAIN),
            () -> table.returningNew().change(BOB, TO_ANNS, PLAIN),
            () -> join(table.async().put(BOB, ANNS)),
            () -> join(table.async().change(BOB, TO_ANNS, PLAIN)),
            () -> table.async().putAll(Map.of(BOB, ANNS), PLAIN).join().getFirst().get(),
            () -> join(table.async().ifFields(any).put(BOB, ANNS, PLAIN)),
            () -> join(table.async().returningNew().put(BOB, ANNS, PLAIN)),
            () -> users.putIfAbsent("new", ANN),
            () -> users.replace(users.find(BOB).orElseThrow(), ANN),
            () -> users.update(BOB, _ -> ANN),
            () -> users.ifFields(any).put(BOB, ANN),
            () -> users.returningOld().put(BOB, ANN),
            () -> join(users.async().put(BOB, ANN)));
    writes.forEach(write -> assertDuplicate(() -> assertNotNull(write.call())));
    assertDuplicate(() -> users.put(BOB, ANN));
    assertDuplicate(() -> users.put(users.read(BOB), ANN));
    assertDuplicate(() -> users.asMap("team").put("bob", ANN));
    assertEquals(2, users.scan().count());
    assertEquals(Optional.of(new User("bob@example.com")), users.get(BOB));
  }

  @Test
  void aTransactionReportsItsItemAndCanSwapValues(Gamut gamut, Table table) {
    Documents<User> users = users(table);
    var thrown =
        assertDuplicate(
            () ->
                gamut.transaction(
                    tx -> {
                      tx.in(users).put("cy", new User("cy@example.com"));
                      tx.in(users).change(BOB, TO_ANNS);
                    }));
    assertEquals(Optional.of(BOB), thrown.key());
    assertEquals(Optional.of(table.name()), thrown.table());
    assertTrue(users.get("cy").isEmpty());
    gamut.transaction(
        tx -> {
          tx.in(users).put(OWNER, tx.in(users).get(BOB).orElseThrow());
          tx.in(users).put(BOB, ANN);
        });
    assertEquals(Optional.of(ANN), users.get(BOB));
  }

  @Test
  void aValueThatIsTooLongForTheIndexExceedsALimit(Table table) {
    Documents<User> users = users(table);
    User tooLong = new User("x".repeat(2_000));
    assertThrows(GamutException.LimitException.class, () -> users.put(BOB, tooLong));
    assertThrows(GamutException.LimitException.class, () -> users.update(BOB, _ -> tooLong));
  }
}
