package dev.gamut.backup.storage;

import dev.gamut.backup.BackupException;
import dev.gamut.base.Text;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.io.UncheckedIOException;
import java.nio.file.FileSystemException;
import java.nio.file.NoSuchFileException;
import java.security.cert.CertificateException;
import java.time.Duration;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;
import software.amazon.awssdk.awscore.exception.AwsErrorDetails;
import software.amazon.awssdk.awscore.exception.AwsServiceException;
import software.amazon.awssdk.core.exception.SdkException;

/// Retries S3 requests through an outage, and explains the errors that remain. Thread-safe.
///
/// The SDK's own retries, with jitter and clock skew correction, last for about a second. They run
/// inside each attempt made here.
final class S3Requests {
  static final Duration OUTAGE_MAX = Duration.ofMinutes(5);

  /// An endpoint that has never responded is more likely misconfigured than down.
  static final Duration FIRST_CONTACT_MAX = Duration.ofSeconds(30);

  private static final Duration PAUSE_MIN = Duration.ofSeconds(1);
  private static final Duration PAUSE_MAX = Duration.ofSeconds(15);

  /// Errors with a 4xx status that a retry can overcome.
  private static final Set<String> TRANSIENT_CODES =
      Set.of(
          "RequestTimeout",
          "BadDigest",
          "IncompleteBody",
          "XAmzContentSHA256Mismatch",
          "OperationAborted",
          "ConditionalRequestConflict",
          "IDPCommunicationError");

  /// The passage of time.
  interface Timer {
    Timer SYSTEM =
        new Timer() {
          @Override
          public long nanos() {
            return System.nanoTime();
          }

          @Override
          public void pause(Duration duration) throws InterruptedException {
            Thread.sleep(duration);
          }
        };

    long nanos();

    void pause(Duration duration) throws InterruptedException;
  }

  private final String location;
  private final Timer timer;
  private final Consumer<String> progress;
  private volatile boolean hasResponded;

  /// Also set once an outage has lasted too long, so that cleaning up does not wait as long again.
  private volatile boolean isRetryDisabled;

  /// @param isRetryDisabled whether only the SDK retries
  S3Requests(String location, boolean isRetryDisabled, Timer timer, Consumer<String> progress) {
    this.location = location;
    this.isRetryDisabled = isRetryDisabled;
    this.timer = timer;
    this.progress = progress;
  }

  /// Sends an idempotent request.
  ///
  /// @param action for messages, such as `list backups/`
  /// @throws NoSuchFileException if the object does not exist
  /// @throws IOException otherwise, caused by a [BackupException] with the remedy
  <T> T send(String action, Supplier<T> request) throws IOException {
    long started = timer.nanos();
    Duration pause = PAUSE_MIN;
    while (true) {
      try {
        T response = request.get();
        hasResponded = true;
        return response;
      } catch (SdkException
          | UncheckedIOException
          | IllegalStateException
          | IllegalArgumentException e) {
        // Credential providers report a bad configuration with the last three.
        hasResponded |= e instanceof AwsServiceException;
        if (code(e).equals("NoSuchKey")) {
          throw new NoSuchFileException(location + " (" + action + ")");
        }
        String problem = Text.format("cannot %s in %s: %s", action, location, describe(e));
        Duration limit = hasResponded ? OUTAGE_MAX : FIRST_CONTACT_MAX;
        isRetryDisabled |= timer.nanos() - started >= limit.toNanos();
        if (isRetryDisabled || !isTransient(e)) {
          throw new IOException(problem, BackupException.unavailable(problem, remedy(e)));
        }
        progress.accept(Text.format("%s; retrying in %d s", problem, pause.toSeconds()));
      }
      pause(pause);
      pause = Duration.ofSeconds(Math.min(2 * pause.toSeconds(), PAUSE_MAX.toSeconds()));
    }
  }

  private void pause(Duration duration) throws InterruptedIOException {
    try {
      timer.pause(duration);
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
      throw new InterruptedIOException("interrupted while waiting for " + location);
    }
  }

  private static boolean isTransient(RuntimeException failure) {
    if (failure instanceof AwsServiceException response) {
      int status = response.statusCode();
      return (status >= 500 && status != 501)
          || status == 408
          || response.isThrottlingException()
          || TRANSIENT_CODES.contains(code(response));
    }
    return (isCausedBy(failure, IOException.class)
            || (failure instanceof SdkException sdk && sdk.retryable()))
        && !isCausedBy(failure, CertificateException.class)
        && !isCausedBy(failure, FileSystemException.class);
  }

  private static boolean isCausedBy(Throwable failure, Class<?> type) {
    return Stream.iterate(failure, each -> each != null, Throwable::getCause)
        .anyMatch(type::isInstance);
  }

  private static String code(RuntimeException failure) {
    return failure instanceof AwsServiceException response && response.awsErrorDetails() != null
        ? String.valueOf(response.awsErrorDetails().errorCode())
        : "";
  }

  private static String describe(RuntimeException failure) {
    return failure instanceof AwsServiceException response && response.awsErrorDetails() != null
        ? describe(response)
        : String.valueOf(failure.getMessage());
  }

  private static String describe(AwsServiceException response) {
    AwsErrorDetails details = response.awsErrorDetails();
    return details.errorCode() == null
        ? "HTTP status " + response.statusCode()
        : Text.format("%d %s: %s", response.statusCode(), code(response), details.errorMessage());
  }

  private static String remedy(RuntimeException failure) {
    if (isCausedBy(failure, CertificateException.class)) {
      return "Set AWS_CA_BUNDLE to the CA certificate of the store, and check the host name in"
          + " AWS_ENDPOINT_URL.";
    }
    if (!(failure instanceof AwsServiceException)) {
      return isTransient(failure)
          ? "Check AWS_ENDPOINT_URL, AWS_REGION and the network, and run the command again."
          : "Provide credentials: AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY, AWS_PROFILE, or a"
              + " role. For a single sign-on profile, run `aws sso login`.";
    }
    return switch (code(failure)) {
      case "NoSuchBucket" ->
          "Check the name of the bucket and AWS_ENDPOINT_URL, or create the bucket.";
      case "AccessDenied", "AllAccessDisabled" ->
          "Grant s3:ListBucket and s3:GetObject; for backup and prune also s3:PutObject and"
              + " s3:DeleteObject. For a role, check its trust policy.";
      case "InvalidAccessKeyId", "SignatureDoesNotMatch", "InvalidClientTokenId" ->
          "Check AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY, or the profile in AWS_PROFILE.";
      case "ExpiredToken", "ExpiredTokenException", "InvalidToken", "TokenRefreshRequired" ->
          "Renew the temporary credentials. Those of a role or profile are renewed automatically.";
      case "PermanentRedirect",
          "AuthorizationHeaderMalformed",
          "IllegalLocationConstraintException" ->
          "Set AWS_REGION to the region of the bucket.";
      case "RequestTimeTooSkewed" -> "Correct the clock of this machine.";
      case "InvalidObjectState" ->
          "A lifecycle rule has archived the object. Restore it in S3, and exclude the backups from"
              + " that rule.";
      default ->
          isTransient(failure)
              ? "The store is overloaded or unavailable. Run the command again later."
              : "See the documentation of the store for this error code.";
    };
  }
}
