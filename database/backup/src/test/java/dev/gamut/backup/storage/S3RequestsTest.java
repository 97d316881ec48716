package dev.gamut.backup.storage;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.backup.BackupException;
import java.io.IOException;
import java.net.ConnectException;
import java.nio.file.NoSuchFileException;
import java.security.cert.CertificateException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import software.amazon.awssdk.awscore.exception.AwsErrorDetails;
import software.amazon.awssdk.core.exception.SdkClientException;
import software.amazon.awssdk.services.s3.model.S3Exception;

final class S3RequestsTest {
  private Duration elapsed = Duration.ZERO;
  private final List<String> progress = new ArrayList<>();
  private final S3Requests requests =
      new S3Requests(
          "s3://bucket",
          false,
          new S3Requests.Timer() {
            @Override
            public long nanos() {
              return elapsed.toNanos();
            }

            @Override
            public void pause(Duration duration) {
              elapsed = elapsed.plus(duration);
            }
          },
          progress::add);

  private static RuntimeException response(int status, String code) {
    return S3Exception.builder()
        .statusCode(status)
        .awsErrorDetails(AwsErrorDetails.builder().errorCode(code).errorMessage(code).build())
        .build();
  }

  private String sendFailing(RuntimeException failure, Duration until) throws IOException {
    return requests.send(
        "write x",
        () -> {
          if (elapsed.compareTo(until) < 0) {
            throw failure;
          }
          return "done";
        });
  }

  private String remedy(RuntimeException failure) {
    IOException thrown =
        assertThrows(IOException.class, () -> sendFailing(failure, Duration.ofDays(1)));
    return String.valueOf(assertInstanceOf(BackupException.class, thrown.getCause()).remedy());
  }

  @Test
  void anOutageOfMinutesIsOutlastedAndReported() throws IOException {
    for (RuntimeException failure :
        List.of(
            response(503, "SlowDown"),
            response(500, "InternalError"),
            response(429, "TooManyRequests"),
            response(400, "RequestTimeout"),
            SdkClientException.create("refused", new ConnectException()))) {
      assertEquals("done", sendFailing(failure, elapsed.plusMinutes(4)));
    }
    assertTrue(progress.getFirst().contains("503 SlowDown"), progress.getFirst());
  }

  @Test
  void aLongerOutageFailsAndIsNotWaitedForTwice() {
    assertTrue(remedy(response(503, "SlowDown")).contains("later"));
    Duration first = elapsed;
    assertEquals(S3Requests.OUTAGE_MAX.toMinutes(), first.toMinutes());
    assertTrue(remedy(response(503, "SlowDown")).contains("later"));
    assertEquals(first, elapsed);
  }

  @Test
  void anEndpointThatNeverRespondedFailsSooner() {
    String remedy = remedy(SdkClientException.create("refused", new ConnectException()));
    assertTrue(remedy.contains("AWS_ENDPOINT_URL"), remedy);
    assertEquals(S3Requests.FIRST_CONTACT_MAX, elapsed);
  }

  @Test
  void aPermanentErrorFailsAtOnceWithItsOwnRemedy() {
    assertTrue(remedy(response(404, "NoSuchBucket")).contains("name of the bucket"));
    assertTrue(remedy(response(403, "AccessDenied")).contains("s3:PutObject"));
    assertTrue(remedy(response(301, "PermanentRedirect")).contains("AWS_REGION"));
    assertTrue(remedy(response(403, "InvalidObjectState")).contains("lifecycle"));
    assertTrue(remedy(SdkClientException.create("no credentials")).contains("AWS_PROFILE"));
    IOException untrusted = new IOException(new CertificateException());
    assertTrue(remedy(SdkClientException.create("TLS", untrusted)).contains("AWS_CA_BUNDLE"));
    assertThrows(
        NoSuchFileException.class,
        () -> sendFailing(response(404, "NoSuchKey"), Duration.ofDays(1)));
    assertEquals(Duration.ZERO, elapsed);
  }
}
