package dev.gamut.redis.data;

import dev.gamut.base.Bytes;
import dev.gamut.model.Value;
import dev.gamut.redis.protocol.RedisNumbers;
import java.util.Collection;
import org.jspecify.annotations.Nullable;

/// The value of a Redis key. Commands change collections in place. A small collection is one
/// document; a large one is a header document and its [CollectionElements].
public sealed interface RedisValue
    permits RedisValue.Scalar,
        RedisValue.Hash,
        RedisValue.Members,
        SortedSetValue,
        ListValue,
        StreamValue {
  /// Returns the name that `TYPE` reports.
  String type();

  /// Returns the number of elements, or of a string's bytes.
  long size();

  /// Returns whether this is a collection without elements, whose key is deleted.
  default boolean isEmpty() {
    return size() == 0;
  }

  /// Returns the items of a large collection, or null if the value is one item.
  default @Nullable CollectionElements elements() {
    return null;
  }

  /// Returns the bytes of the strings in a value that is one item; 0 for a large collection.
  default long inlineBytes() {
    return 0;
  }

  /// Returns whether a value that is one item may remain one.
  default boolean fitsInline(int countMax, int bytesMax) {
    return size() <= countMax && inlineBytes() <= bytesMax;
  }

  /// Returns a copy that is stored in new, empty items.
  RedisValue copyTo(CollectionElements target);

  /// A string: bytes, a number, or a document that another interface has written.
  record Scalar(Value stored) implements RedisValue {
    /// An integer is stored as a document, to which the other interfaces can add as well.
    public static Scalar of(Bytes bytes) {
      boolean isNumber = RedisNumbers.integerOrNull(bytes) != null;
      return new Scalar(new Value(isNumber ? Value.Kind.DOCUMENT : Value.Kind.BYTES, bytes));
    }

    @Override
    public String type() {
      return "string";
    }

    @Override
    public long size() {
      return stored.bytes().length();
    }

    @Override
    public boolean isEmpty() {
      return false;
    }

    @Override
    public long inlineBytes() {
      return size();
    }

    @Override
    public RedisValue copyTo(CollectionElements target) {
      return this;
    }
  }

  /// A hash.
  record Hash(RedisDictionary fields) implements RedisValue {
    @Override
    public String type() {
      return "hash";
    }

    @Override
    public long size() {
      return fields.size();
    }

    @Override
    public @Nullable CollectionElements elements() {
      return fields instanceof StoredDictionary stored ? stored.elements() : null;
    }

    @Override
    public long inlineBytes() {
      return fields instanceof InlineDictionary inline ? inline.bytes() : 0;
    }

    @Override
    public RedisValue copyTo(CollectionElements target) {
      return new Hash(StoredDictionary.copyOf(fields, target));
    }
  }

  /// A set.
  record Members(RedisDictionary members) implements RedisValue {
    /// Returns a set with these members.
    public static Members of(Collection<Bytes> all) {
      RedisDictionary members = new InlineDictionary();
      all.forEach(member -> members.put(member, Bytes.EMPTY));
      return new Members(members);
    }

    @Override
    public String type() {
      return "set";
    }

    @Override
    public long size() {
      return members.size();
    }

    @Override
    public @Nullable CollectionElements elements() {
      return members instanceof StoredDictionary stored ? stored.elements() : null;
    }

    @Override
    public long inlineBytes() {
      return members instanceof InlineDictionary inline ? inline.bytes() : 0;
    }

    @Override
    public RedisValue copyTo(CollectionElements target) {
      return new Members(StoredDictionary.copyOf(members, target));
    }
  }
}
