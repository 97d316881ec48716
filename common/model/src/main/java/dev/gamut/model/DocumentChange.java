package dev.gamut.model;

import dev.gamut.base.ByteReader;
import dev.gamut.base.ByteWriter;
import dev.gamut.base.Bytes;
import dev.gamut.base.Invariant;
import dev.gamut.base.MalformedException;
import dev.gamut.model.internal.StepFields;
import java.math.BigDecimal;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// An atomic in-place update of a JSON document, which needs no prior read. The steps are applied
/// in order, either all or none. Immutable; start one with [Change].
///
/// Fields are identified by dotted paths, as in an index: `address.city`. Missing objects along a
/// path are created. A document that is a number has no fields: its steps are [Add]s with an empty
/// field name, and a missing item counts as 0.
///
/// A path of segments ([FieldPath#of]) also addresses array elements and names with dots. The
/// change is rejected if such a path matches nothing: a parent is missing or has the wrong type, an
/// index is beyond its array, or a field to remove does not exist. Only a missing last name of an
/// existing object is created, and a null under that name counts as missing.
///
/// Methods throw [IllegalArgumentException] for an invalid path, number or JSON value.
///
/// @param steps at most 100 steps
/// @param initial the value to which the steps are applied if the item does not exist: an object,
///   or a number for a change of a number. If null, the change of a missing document is rejected
/// @param ttlMillis the new TTL, measured from the change; 0 to keep the current expiration time,
///   or [Value#FOREVER] for no expiration
public record DocumentChange(List<Step> steps, @Nullable Value initial, long ttlMillis) {
  static final DocumentChange NOTHING = new DocumentChange(List.of(), null, 0);
  private static final Value ZERO = Value.document("0");

  /// What a step takes beside its field and value, mostly.
  private static final int STEP_SIZE = 16;

  private static final int ADD = 1;
  private static final int SET = 2;
  private static final int REMOVE = 3;
  private static final int APPEND = 4;
  private static final int HAS_LEAST = 1;
  private static final int HAS_MOST = 2;
  private static final int HAS_INITIAL = 1;
  private static final int HAS_TTL = 2;

  /// An operation on one field.
  public sealed interface Step {
    /// Returns the dotted path of the field, or a dot followed by the JSON form of a path of
    /// segments, as in `.["lines",0]`.
    String field();
  }

  /// Adds to a number. A missing field counts as 0.
  ///
  /// @param field the path of the field; empty for the document itself
  /// @param least the lower bound: the change is rejected if the sum is less. Null for no bound
  /// @param most the upper bound: the change is rejected if the sum is greater. Null for no bound
  public record Add(
      String field, BigDecimal amount, @Nullable BigDecimal least, @Nullable BigDecimal most)
      implements Step {
    public Add {
      if (!Invariant.requireGiven(field, "field").isEmpty()) {
        requirePath(field, 0);
      }
      ExactNumbers.require(amount);
      if (least != null) {
        ExactNumbers.require(least);
      }
      if (most != null) {
        ExactNumbers.require(most);
      }
    }
  }

  /// Sets a field to a JSON value, replacing any previous value.
  public record Set(String field, Bytes json) implements Step {
    public Set {
      requireValue(field, json, 0);
    }
  }

  /// Removes a field if it exists.
  public record Remove(String field) implements Step {
    public Remove {
      requirePath(field, 0);
    }
  }

  /// Appends a JSON value to an array. A missing field counts as an empty array.
  public record Append(String field, Bytes json) implements Step {
    public Append {
      requireValue(field, json, 1);
    }
  }

  public DocumentChange {
    steps = Invariant.requireAllGiven(steps, "steps");
    Invariant.require(
        steps.size() <= Limits.CHANGE_STEP_COUNT_MAX,
        "the change has %d steps; the limit is %d",
        steps.size(),
        Limits.CHANGE_STEP_COUNT_MAX);
    long counting = steps.stream().filter(step -> step.field().isEmpty()).count();
    Invariant.require(
        counting == 0 || counting == steps.size(),
        "a change that adds to the item itself cannot also change fields, because a number"
            + " has no fields%s",
        "");
    if (counting == 0) {
      Invariant.require(
          initial == null || DocumentEditor.isObject(initial),
          "the initial document must be a JSON object: %s",
          initial);
    } else {
      initial = initial == null ? ZERO : initial;
      Invariant.require(
          DocumentEditor.isNumber(initial), "the initial value must be a number: %s", initial);
    }
  }

  /// Returns whether this change adds to the item itself, which must then be a number.
  public boolean isOfNumber() {
    return !steps.isEmpty() && steps.getFirst().field().isEmpty();
  }

  /// Objects on the way to a field are made where they are missing.
  ///
  /// @param below how deep what is put there is
  /// @return how deep a value there may be
  private static int requirePath(String field, int below) {
    int depthMax = Limits.DOCUMENT_DEPTH_MAX - depth(field) - below;
    Invariant.require(
        depthMax >= 0,
        "'%s' is nested too deeply: the limit is %d levels of objects and arrays",
        field,
        Limits.DOCUMENT_DEPTH_MAX);
    return depthMax;
  }

  private static int depth(String field) {
    if (StepFields.isSegmented(Invariant.requireGiven(field, "field"))) {
      return StepFields.path(field).segments().size();
    }
    IndexSpec.requireField(field);
    return DocumentFieldReader.names(field).size();
  }

  private static void requireValue(String field, Bytes json, int below) {
    String fault = JsonSyntax.fault(json, requirePath(field, below));
    Invariant.require(
        fault == null, "invalid JSON value for '%s': %s", field, String.valueOf(fault));
  }

  private DocumentChange with(Step step) {
    List<Step> all = new ArrayList<>(steps);
    all.add(step);
    return new DocumentChange(all, initial, ttlMillis);
  }

  /// Appends a step that adds to the item itself, which must be a number. The arithmetic is exact,
  /// and a negative amount subtracts.
  public DocumentChange add(long amount) {
    return add("", amount);
  }

  /// Appends a step that adds a decimal to the item itself. See [#add(long)].
  public DocumentChange add(BigDecimal amount) {
    return add("", amount);
  }

  /// Appends a step that adds to a numeric field. The arithmetic is exact, and a negative amount
  /// subtracts. To bound the result, use [#atLeast(long)] or [#atMost(long)].
  public DocumentChange add(String field, long amount) {
    return add(field, BigDecimal.valueOf(amount));
  }

  /// Appends a step that adds a decimal to a numeric field. The arithmetic is exact up to 38
  /// digits, and a negative amount subtracts.
  public DocumentChange add(String field, BigDecimal amount) {
    return with(
        new Add(StepFields.dotted(field), Invariant.requireGiven(amount, "amount"), null, null));
  }

  /// Appends a step that adds to the number at a path. See [#add(String, long)].
  public DocumentChange add(FieldPath field, long amount) {
    return add(field, BigDecimal.valueOf(amount));
  }

  /// Appends a step that adds a decimal to the number at a path. See [#add(String, BigDecimal)].
  public DocumentChange add(FieldPath field, BigDecimal amount) {
    return with(
        new Add(StepFields.of(field), Invariant.requireGiven(amount, "amount"), null, null));
  }

  /// Sets a lower bound on the preceding add step. The whole change is rejected if the sum would be
  /// less than `least`.
  ///
  /// @throws IllegalArgumentException if the last step is not an addition
  public DocumentChange atLeast(long least) {
    return atLeast(BigDecimal.valueOf(least));
  }

  /// Sets a decimal lower bound on the preceding add step. See [#atLeast(long)].
  public DocumentChange atLeast(BigDecimal least) {
    Add last = lastAdd();
    return bounded(new Add(last.field(), last.amount(), least, last.most()));
  }

  /// Sets an upper bound on the preceding add step. The whole change is rejected if the sum would
  /// be greater than `most`.
  ///
  /// @throws IllegalArgumentException if the last step is not an addition
  public DocumentChange atMost(long most) {
    return atMost(BigDecimal.valueOf(most));
  }

  /// Sets a decimal upper bound on the preceding add step. See [#atMost(long)].
  public DocumentChange atMost(BigDecimal most) {
    Add last = lastAdd();
    return bounded(new Add(last.field(), last.amount(), last.least(), most));
  }

  private Add lastAdd() {
    Invariant.require(
        !steps.isEmpty() && steps.getLast() instanceof Add,
        "a bound must follow an add step: %s",
        "Change.add(\"count\", -1).atLeast(0)");
    return (Add) steps.getLast();
  }

  private DocumentChange bounded(Add last) {
    List<Step> all = new ArrayList<>(steps);
    all.set(all.size() - 1, last);
    return new DocumentChange(all, initial, ttlMillis);
  }

  /// Appends a step that sets a field to a string, number or boolean. A date, instant or UUID is
  /// stored as the string that [KeyEncoding] defines. For other values, use [#setJson(String,
  /// String)].
  public DocumentChange set(String field, Object value) {
    return with(new Set(StepFields.dotted(field), ofValue(value)));
  }

  /// Appends a step that sets the field or element at a path to a string, number or boolean.
  public DocumentChange set(FieldPath field, Object value) {
    return with(new Set(StepFields.of(field), ofValue(value)));
  }

  /// Appends a step that sets a field to a JSON value.
  public DocumentChange setJson(String field, String json) {
    return with(
        new Set(StepFields.dotted(field), Bytes.utf8(Invariant.requireGiven(json, "json"))));
  }

  /// Appends a step that sets the field or element at a path to a JSON value.
  public DocumentChange setJson(FieldPath field, String json) {
    return with(new Set(StepFields.of(field), Bytes.utf8(Invariant.requireGiven(json, "json"))));
  }

  /// Appends a step that removes a field if it exists.
  public DocumentChange remove(String field) {
    return with(new Remove(StepFields.dotted(field)));
  }

  /// Appends a step that removes the field or element at a path. Later elements move up.
  public DocumentChange remove(FieldPath field) {
    return with(new Remove(StepFields.of(field)));
  }

  /// Appends a step that adds a string, number or boolean to the end of an array. For other values,
  /// use [#appendJson(String, String)].
  public DocumentChange append(String field, Object value) {
    return with(new Append(StepFields.dotted(field), ofValue(value)));
  }

  /// Appends a step that adds a string, number or boolean to the end of the array at a path.
  public DocumentChange append(FieldPath field, Object value) {
    return with(new Append(StepFields.of(field), ofValue(value)));
  }

  /// Appends a step that adds a JSON value to the end of an array.
  public DocumentChange appendJson(String field, String json) {
    return with(
        new Append(StepFields.dotted(field), Bytes.utf8(Invariant.requireGiven(json, "json"))));
  }

  /// Appends a step that adds a JSON value to the end of the array at a path.
  public DocumentChange appendJson(FieldPath field, String json) {
    return with(new Append(StepFields.of(field), Bytes.utf8(Invariant.requireGiven(json, "json"))));
  }

  /// Returns a copy of this change that starts from the given JSON object if the item does not
  /// exist, instead of being rejected. For a change of a number, `json` is the initial number,
  /// which is 0 by default.
  public DocumentChange orCreate(String json) {
    return new DocumentChange(steps, Value.document(json), ttlMillis);
  }

  /// Returns a copy of this change that makes the item expire `ttl` after the change. By default, a
  /// change keeps the item's expiration time.
  ///
  /// @param ttl 1 ms to 10 years, or [Duration#ZERO] for no expiration
  public DocumentChange expiringAfter(Duration ttl) {
    long millis = ttl.isZero() ? Value.FOREVER : Value.ttlMillis(ttl);
    return new DocumentChange(steps, initial, millis);
  }

  /// Returns a copy of this change in which a newly created item has the table's default TTL.
  ///
  /// @param millis the default TTL; 0 for no expiration
  public DocumentChange createdFor(long millis) {
    Value created = initial;
    return created == null ? this : new DocumentChange(steps, created.withTtl(millis), ttlMillis);
  }

  static Bytes ofValue(Object value) {
    return switch (KeyEncoding.sortable(Invariant.requireGiven(value, "value"))) {
      case String text -> Bytes.utf8(JsonSyntax.quoted(text));
      case Boolean flag -> Bytes.utf8(flag.toString());
      case BigDecimal number -> Bytes.utf8(ExactNumbers.text(number));
      case Byte unused -> Bytes.utf8(value.toString());
      case Short unused -> Bytes.utf8(value.toString());
      case Integer unused -> Bytes.utf8(value.toString());
      case Long unused -> Bytes.utf8(value.toString());
      case java.math.BigInteger unused -> Bytes.utf8(value.toString());
      case Float number when Float.isFinite(number) ->
          Bytes.utf8(new BigDecimal(number.toString()).toString());
      case Double number when Double.isFinite(number) ->
          Bytes.utf8(BigDecimal.valueOf(number).toString());
      default ->
          throw new IllegalArgumentException(
              "expected a string, number or boolean (use setJson or appendJson for JSON): "
                  + value);
    };
  }

  /// Applies the steps to the current value, and returns the new value or the reason for the
  /// failure. This algorithm is part of the log format, because all replicas must produce the same
  /// bytes.
  ///
  /// @param held the current value; null if the item does not exist
  /// @param atMillis the time of the change
  /// @param sizeMax the maximum size of the resulting document in bytes
  public Result apply(Item.@Nullable Sibling held, long atMillis, int sizeMax) {
    Value before = held == null ? initial : held.value();
    if (before == null) {
      return new Impossible("the key holds nothing");
    }
    if (before.kind() != Value.Kind.DOCUMENT || !JsonSyntax.isReadable(before.bytes())) {
      return new Impossible("it is no JSON document");
    }
    long ttl = before.ttlMillis();
    if (ttlMillis != 0) {
      ttl = Math.max(0, ttlMillis);
    } else if (held != null && before.expires()) {
      ttl = Math.max(1, held.deadlineMillis() - atMillis);
    }
    return new DocumentEditor(before.bytes(), sizeMax).apply(steps, ttl);
  }

  /// Returns the fields of the add steps, in order. The outcome contains one number for each.
  public List<String> added() {
    return steps.stream().filter(Add.class::isInstance).map(Step::field).toList();
  }

  /// The result of applying the steps.
  public sealed interface Result {}

  /// The result of a successful change.
  ///
  /// @param numbers the sum of each [Add] step, in order, as written in the document
  public record Changed(Value document, List<String> numbers) implements Result {}

  /// The result of a change that cannot be applied, with the reason.
  public record Impossible(String why) implements Result {}

  /// Returns the approximate size of this change in a request, in bytes.
  public int size() {
    int size = initial == null ? 0 : initial.bytes().length();
    for (Step step : steps) {
      size += STEP_SIZE + step.field().length();
      size +=
          switch (step) {
            case Set(var unused, Bytes json) -> json.length();
            case Append(var unused, Bytes json) -> json.length();
            case Add unused -> 0;
            case Remove unused -> 0;
          };
    }
    return size;
  }

  /// Serializes this change. Bracketed fields are present only if their flag is set.
  ///
  ///     change  count varint · step… · flags u8 · [2: TTL ms varint, 0 for none] · [1: document]
  ///     step    1 add     · path text · amount text · flags u8 · [1: minimum text]
  ///                       · [2: maximum text]
  ///             2 set     · path text · JSON bytes
  ///             3 remove  · path text
  ///             4 append  · path text · JSON bytes
  ///
  /// A path is a [Step#field].
  public void write(ByteWriter out) {
    out.varint(steps.size());
    for (Step step : steps) {
      switch (step) {
        case Add(String field, BigDecimal amount, BigDecimal least, BigDecimal most) -> {
          int bounds = (least == null ? 0 : HAS_LEAST) | (most == null ? 0 : HAS_MOST);
          out.u8(ADD).text(field).text(ExactNumbers.text(amount)).u8(bounds);
          if (least != null) {
            out.text(ExactNumbers.text(least));
          }
          if (most != null) {
            out.text(ExactNumbers.text(most));
          }
        }
        case Set(String field, Bytes json) -> out.u8(SET).text(field).bytes(json);
        case Remove(String field) -> out.u8(REMOVE).text(field);
        case Append(String field, Bytes json) -> out.u8(APPEND).text(field).bytes(json);
      }
    }
    Value created = initial;
    out.u8((created == null ? 0 : HAS_INITIAL) | (ttlMillis == 0 ? 0 : HAS_TTL));
    if (ttlMillis != 0) {
      out.varint(Math.max(0, ttlMillis));
    }
    if (created != null) {
      created.write(out);
    }
  }

  public static DocumentChange read(ByteReader in) throws MalformedException {
    try {
      int count = in.count(2);
      List<Step> steps = new ArrayList<>(count);
      for (int i = 0; i < count; i++) {
        steps.add(readStep(in));
      }
      int flags = in.u8();
      long ttl = (flags & HAS_TTL) == 0 ? 0 : in.varint();
      if (ttl < 0 || ttl > Limits.TTL_MILLIS_MAX) {
        throw new MalformedException("invalid TTL: " + ttl + " ms");
      }
      return new DocumentChange(
          steps,
          (flags & HAS_INITIAL) == 0 ? null : Value.read(in, Limits.TTL_MILLIS_MAX),
          (flags & HAS_TTL) != 0 && ttl == 0 ? Value.FOREVER : ttl);
    } catch (IllegalArgumentException e) {
      throw new MalformedException("invalid change: " + e.getMessage(), e);
    }
  }

  private static Step readStep(ByteReader in) throws MalformedException {
    int kind = in.u8();
    String field = in.text();
    return switch (kind) {
      case ADD -> {
        BigDecimal amount = ExactNumbers.parse(in.text());
        int bounds = in.u8();
        yield new Add(
            field,
            amount,
            (bounds & HAS_LEAST) == 0 ? null : ExactNumbers.parse(in.text()),
            (bounds & HAS_MOST) == 0 ? null : ExactNumbers.parse(in.text()));
      }
      case SET -> new Set(field, in.bytes());
      case REMOVE -> new Remove(field);
      case APPEND -> new Append(field, in.bytes());
      default -> throw new MalformedException("unsupported change step " + kind);
    };
  }

  /// Returns whether this change adds a single amount to a number that starts at 0 and has no
  /// bounds. Replicas can apply such a change independently.
  public boolean isOneAmount() {
    return isOfNumber()
        && steps.size() == 1
        && steps.getFirst() instanceof Add add
        && add.least() == null
        && add.most() == null
        && equals(new DocumentChange(steps, null, 0));
  }
}
