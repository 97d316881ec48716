package dev.gamut.gateway;

import com.google.errorprone.annotations.FormatMethod;
import dev.gamut.base.MalformedException;
import dev.gamut.base.Text;
import dev.gamut.model.Limit;
import dev.gamut.model.Refusal;

/// A call that cannot be done, found out while it was read.
public final class ApiException extends RuntimeException {
  private static final long serialVersionUID = 1;
  private final transient ApiError error;

  public ApiException(ApiError error) {
    super(error.reason(), null, false, false);
    this.error = error;
  }

  public static ApiException invalid(String reason) {
    return new ApiException(ApiError.invalid(reason));
  }

  @FormatMethod
  public static ApiException of(Refusal code, String format, Object... arguments) {
    return new ApiException(ApiError.of(code, Text.format(format, arguments)));
  }

  /// More than the limit that the text names.
  @FormatMethod
  public static ApiException tooMuch(String format, Object... arguments) {
    return of(Refusal.LIMIT_EXCEEDED, format, arguments);
  }

  /// Refuses what has more than the limit.
  public static void require(Limit limit, long found) {
    String fault = limit.fault(found);
    if (fault != null) {
      throw new ApiException(ApiError.of(Refusal.LIMIT_EXCEEDED, fault));
    }
  }

  /// Makes something of what a caller says.
  ///
  /// @param <T> what is made
  public interface Reader<T> {
    /// Throws an [IllegalArgumentException] or [MalformedException] when that cannot be.
    T read() throws MalformedException;
  }

  /// What is read of a call; what it cannot be is said to the caller.
  public static <T> T reading(Reader<T> value) {
    return reading("", value);
  }

  /// @param about what stands before the reason
  public static <T> T reading(String about, Reader<T> value) {
    try {
      return value.read();
    } catch (IllegalArgumentException | MalformedException e) {
      throw invalid(about + e.getMessage());
    }
  }

  public ApiError error() {
    return error;
  }
}
