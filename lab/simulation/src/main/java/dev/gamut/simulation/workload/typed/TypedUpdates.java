package dev.gamut.simulation.workload.typed;

import dev.gamut.client.Document;
import dev.gamut.client.Documents;
import dev.gamut.client.Gamut;
import dev.gamut.client.Seen;
import dev.gamut.model.Item;
import dev.gamut.model.ItemConversion;
import dev.gamut.model.Key;
import dev.gamut.model.TableSpec;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// Adds tokens to shared documents with each read-modify-write method of [Documents]. See
/// [TokenLists] for the checks.
final class TypedUpdates extends TypedUser {
  static final String TABLE = "carts";

  private final TokenLists model;
  private final boolean isMerging;
  private final Documents<List<String>> documents;

  /// The last value that was passed to the function of an update.
  private List<String> base = List.of();

  TypedUpdates(Setup setup, TokenLists model, boolean isMerging) {
    super(setup);
    this.model = model;
    this.isMerging = isMerging;
    documents = documents(gamut, isMerging);
  }

  static Documents<List<String>> documents(Gamut gamut, boolean isMerging) {
    Documents<List<String>> plain = gamut.table(TABLE).as(TokenLists.CODEC);
    return isMerging ? plain.merging(TokenLists::merge) : plain;
  }

  static void mergeSiblings(Documents<List<String>> documents, Key key) {
    Status _ = attempt(() -> documents.merge(key, TokenLists::merge).isPresent());
  }

  @Override
  void takeTurn() {
    TokenLists.Update update = model.start();
    // Short deadlines expire at every step of the loops.
    Documents<List<String>> timed =
        entropy.chance(0.15)
            ? documents.within(Duration.ofMillis(entropy.between(2, 300)))
            : documents;
    Status status;
    if (entropy.chance(0.55)) {
      status = perform(() -> update(timed, update));
    } else if (isMerging) {
      status = perform(() -> putSeen(timed, update));
    } else {
      status = attempt(() -> compareAndSet(timed, update));
    }
    model.finish(update, status);
    if (isMerging && entropy.chance(0.1)) {
      mergeSiblings(timed, update.key());
    }
  }

  private void update(Documents<List<String>> timed, TokenLists.Update update) {
    List<String> _ =
        timed.update(
            update.key(),
            List.of(),
            tokens -> {
              model.observe(update.key(), tokens);
              base = tokens;
              think();
              return TokenLists.with(tokens, update.token());
            });
    if (application.areReadsCurrent()) {
      TokenLists.requireCurrent(update, base);
    }
  }

  private void putSeen(Documents<List<String>> timed, TokenLists.Update update) {
    Seen<List<String>> read = timed.read(update.key());
    List<String> tokens = read.orElse(List.of());
    model.observe(update.key(), tokens);
    think();
    timed.put(read, TokenLists.with(tokens, update.token()));
  }

  private boolean compareAndSet(Documents<List<String>> timed, TokenLists.Update update) {
    Optional<Document<List<String>>> read = timed.find(update.key());
    List<String> tokens = read.map(Document::value).orElse(List.of());
    model.observe(update.key(), tokens);
    think();
    List<String> next = TokenLists.with(tokens, update.token());
    boolean isWritten =
        read.isPresent() ? timed.replace(read.get(), next) : timed.putIfAbsent(update.key(), next);
    if (isWritten) {
      TokenLists.requireCurrent(update, tokens);
    }
    return isWritten;
  }

  @Override
  @Nullable String finalFault() {
    for (Key key : model.keys()) {
      List<String> expected = model.acknowledged(key);
      List<String> found = documents.get(key).orElse(List.of());
      model.observe(key, found);
      String loss = TokenLists.loss(key, expected, found);
      if (loss != null
          && TokenLists.loss(key, expected, withLeftOverSiblings(key, found)) != null) {
        return loss;
      }
    }
    return null;
  }

  /// An operator who forces a conversion moves all siblings but one to another table.
  private List<String> withLeftOverSiblings(Key key, List<String> found) {
    List<String> all = found;
    for (TableSpec table : gamut.tables()) {
      if (table.name().startsWith(TABLE + "-siblings")) {
        Documents<List<String>> leftOver = gamut.table(table.name()).as(TokenLists.CODEC);
        for (int i = 1; i < Item.SIBLING_COUNT_MAX; i++) {
          Optional<List<String>> sibling = leftOver.get(ItemConversion.leftOverKey(key, i));
          if (sibling.isEmpty()) {
            break;
          }
          all = TokenLists.merge(all, sibling.get());
        }
      }
    }
    return all;
  }
}
