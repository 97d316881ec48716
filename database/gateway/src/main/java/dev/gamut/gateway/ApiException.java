package dev.gamut.gateway;

import com.google.errorprone.annotations.FormatMethod;
import dev.gamut.base.MalformedException;
import dev.gamut.base.Text;
import dev.gamut.model.Limit;
import dev.gamut.model.Refusal;

/// Ends an HTTP or gRPC request with an [ApiError], for example because the request is invalid.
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

  /// Returns a "limit exceeded" exception with a formatted message.
  @FormatMethod
  public static ApiException tooMuch(String format, Object... arguments) {
    return of(Refusal.LIMIT_EXCEEDED, format, arguments);
  }

  /// Throws a "limit exceeded" exception if `found` violates the limit.
  public static void require(Limit limit, long found) {
    String fault = limit.fault(found);
    if (fault != null) {
      throw new ApiException(ApiError.of(Refusal.LIMIT_EXCEEDED, fault));
    }
  }

  /// Parses a value from a part of a request.
  ///
  /// @param <T> the type of the value
  public interface Reader<T> {
    /// Returns the parsed value. Throws an [IllegalArgumentException] or [MalformedException] if
    /// the input is invalid.
    T read() throws MalformedException;
  }

  /// Runs a parser and returns its value. Invalid input is reported as an "invalid request" error.
  public static <T> T reading(Reader<T> value) {
    return reading("", value);
  }

  /// Runs a parser and returns its value. Invalid input is reported as an "invalid request" error.
  ///
  /// @param about the prefix of the error message, such as the name of the field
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
