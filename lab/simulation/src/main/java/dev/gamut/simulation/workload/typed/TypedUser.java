package dev.gamut.simulation.workload.typed;

import dev.gamut.base.RandomSource;
import dev.gamut.client.Gamut;
import dev.gamut.client.GamutException;
import dev.gamut.model.TableSpec;
import dev.gamut.simulation.workload.LogicalProcess;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/// A thread of an application that uses the blocking Java API.
abstract class TypedUser extends LogicalProcess {
  final Gamut gamut;
  final TypedCalls application;
  final String name;

  record Setup(Seat seat, Gamut gamut, TypedCalls application, String name, RandomSource entropy) {}

  /// What the API has told the application about a write.
  enum Status {
    APPLIED,
    REJECTED,
    UNKNOWN
  }

  TypedUser(Setup setup) {
    super(setup.seat(), setup.entropy());
    gamut = setup.gamut();
    application = setup.application();
    name = setup.name();
  }

  /// Runs once, after the table was created.
  void prepare() {}

  abstract void takeTurn();

  /// Returns what is wrong with the table after the load has stopped, or null.
  abstract @Nullable String finalFault();

  final void start(TableSpec table) {
    load.finalChecks.start(
        this,
        () -> {
          while (!create(table)) {
            sleep(100 * MILLI);
          }
          prepare();
          takeTurns(300 * MILLI, this::takeTurn);
        },
        () -> {
          try {
            return finalFault();
          } catch (GamutException e) {
            return "liveness: a typed call fails after healing: " + e;
          }
        });
  }

  /// Makes a call and classifies its result as the documentation of [GamutException] specifies.
  ///
  /// @param call returns false if it did not write
  static Status attempt(BooleanSupplier call) {
    try {
      return call.getAsBoolean() ? Status.APPLIED : Status.REJECTED;
    } catch (GamutException.UnknownOutcomeException _) {
      return Status.UNKNOWN;
    } catch (GamutException.BrokenException
        | GamutException.LevelNotOfferedException
        | GamutException.ConditionRequiredException e) {
      throw new IllegalStateException("typed calls adapt to their table: " + e, e);
    } catch (GamutException _) {
      return Status.REJECTED;
    }
  }

  /// The same for a call that writes unless it throws.
  static Status perform(Runnable call) {
    return attempt(
        () -> {
          call.run();
          return true;
        });
  }

  /// Sometimes pauses between a read and its write, so that other writers and cutovers intervene.
  final void think() {
    if (entropy.chance(0.3)) {
      sleepUpTo(entropy.chance(0.2) ? SECOND : 50 * MILLI);
    }
  }
}
