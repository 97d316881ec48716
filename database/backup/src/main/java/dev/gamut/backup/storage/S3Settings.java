package dev.gamut.backup.storage;

import dev.gamut.backup.BackupException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Consumer;
import javax.net.ssl.TrustManager;
import javax.net.ssl.TrustManagerFactory;
import software.amazon.awssdk.core.SdkSystemSetting;
import software.amazon.awssdk.core.checksums.RequestChecksumCalculation;
import software.amazon.awssdk.core.checksums.ResponseChecksumValidation;
import software.amazon.awssdk.core.exception.SdkException;
import software.amazon.awssdk.http.SdkHttpClient;
import software.amazon.awssdk.http.SdkHttpService;
import software.amazon.awssdk.http.urlconnection.UrlConnectionHttpClient;
import software.amazon.awssdk.profiles.Profile;
import software.amazon.awssdk.profiles.ProfileFile;
import software.amazon.awssdk.profiles.ProfileFileSystemSetting;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.utils.AttributeMap;

/// Configures the AWS SDK from the environment and the shared files in `~/.aws`.
///
/// The SDK finds credentials and endpoints itself. This class adds the settings that the AWS CLI
/// reads and the Java SDK does not. They are passed as system properties, so that they also reach
/// the clients that the SDK creates to obtain credentials from STS and SSO.
final class S3Settings {
  /// How long a request may make no progress.
  static final Duration STALL_MAX = Duration.ofSeconds(60);

  private final Optional<Profile> profile;

  private S3Settings(Optional<Profile> profile) {
    this.profile = profile;
  }

  static S3Settings load() {
    try {
      return new S3Settings(
          ProfileFile.defaultProfileFile()
              .profile(ProfileFileSystemSetting.AWS_PROFILE.getStringValueOrThrow()));
    } catch (IllegalArgumentException | IllegalStateException e) {
      throw invalid(e);
    }
  }

  /// Returns whether the user has set the number of attempts for a request.
  boolean limitsAttempts() {
    return setting("AWS_MAX_ATTEMPTS", "max_attempts").isPresent();
  }

  S3Client client(Duration stallMax, Consumer<String> progress) {
    System.setProperty(
        SdkSystemSetting.SYNC_HTTP_SERVICE_IMPL.property(), HttpService.class.getName());
    try {
      boolean hasEndpoint = hasCustomEndpoint();
      // Without any of these, the SDK asks the EC2 instance metadata service for the region.
      SdkSystemSetting.AWS_REGION
          .getNonDefaultStringValue()
          .filter(region -> !region.isBlank())
          .or(() -> setting("AWS_DEFAULT_REGION", "region"))
          .or(() -> hasEndpoint ? Optional.of(Region.US_EAST_1.id()) : Optional.empty())
          .ifPresent(region -> System.setProperty(SdkSystemSetting.AWS_REGION.property(), region));
      String style = property("s3.addressing_style").orElse("auto");
      // Many compatible stores support neither buckets as host names, nor the newer checksums, nor
      // the aws-chunked encoding.
      return S3Client.builder()
          .httpClientBuilder(new HttpBuilder(stallMax, progress))
          .forcePathStyle(style.equals("path") || (hasEndpoint && !style.equals("virtual")))
          .requestChecksumCalculation(RequestChecksumCalculation.WHEN_REQUIRED)
          .responseChecksumValidation(ResponseChecksumValidation.WHEN_REQUIRED)
          .serviceConfiguration(s3 -> s3.chunkedEncodingEnabled(false))
          .build();
    } catch (SdkException | IllegalArgumentException | IllegalStateException e) {
      throw invalid(e);
    }
  }

  /// Lets the SDK evaluate the several ways to configure an endpoint. Sends no request.
  private static boolean hasCustomEndpoint() {
    try (S3Client probe = S3Client.builder().region(Region.US_EAST_1).build()) {
      return probe.serviceClientConfiguration().endpointOverride().isPresent();
    }
  }

  private static BackupException invalid(RuntimeException cause) {
    return BackupException.unavailable(
        "invalid or incomplete AWS configuration: " + cause.getMessage(),
        "Check AWS_REGION, AWS_ENDPOINT_URL, AWS_PROFILE and the files in ~/.aws.");
  }

  private Optional<String> setting(String variable, String property) {
    return Optional.ofNullable(System.getenv(variable))
        .filter(value -> !value.isBlank())
        .or(() -> property(property));
  }

  private Optional<String> property(String name) {
    return profile.flatMap(each -> each.property(name));
  }

  /// Creates the HTTP client of every AWS service. The SDK instantiates it by name.
  public static final class HttpService implements SdkHttpService {
    @Override
    public SdkHttpClient.Builder<?> createHttpClientBuilder() {
      return new HttpBuilder(STALL_MAX, _ -> {});
    }
  }

  private record HttpBuilder(Duration stallMax, Consumer<String> progress)
      implements SdkHttpClient.Builder<HttpBuilder> {
    @Override
    public SdkHttpClient buildWithDefaults(AttributeMap defaults) {
      UrlConnectionHttpClient.Builder builder =
          UrlConnectionHttpClient.builder()
              .connectionTimeout(Duration.ofSeconds(10))
              .socketTimeout(stallMax);
      load()
          .setting("AWS_CA_BUNDLE", "ca_bundle")
          .map(S3Settings::trustManagers)
          .ifPresent(trusted -> builder.tlsTrustManagersProvider(() -> trusted));
      return new StallLimitedHttpClient(builder.buildWithDefaults(defaults), stallMax, progress);
    }
  }

  /// As in the AWS CLI, the certificates of the bundle replace those of the system.
  private static TrustManager[] trustManagers(String bundle) {
    try (InputStream pem = Files.newInputStream(Path.of(bundle))) {
      KeyStore trusted = KeyStore.getInstance(KeyStore.getDefaultType());
      trusted.load(null, null);
      for (Certificate each : CertificateFactory.getInstance("X.509").generateCertificates(pem)) {
        trusted.setCertificateEntry("ca-" + trusted.size(), each);
      }
      if (trusted.size() == 0) {
        throw new CertificateException("the file contains no certificate");
      }
      TrustManagerFactory factory =
          TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
      factory.init(trusted);
      return factory.getTrustManagers();
    } catch (IOException | GeneralSecurityException e) {
      throw BackupException.usage(
          "cannot read the CA bundle " + bundle + ": " + e,
          "Set AWS_CA_BUNDLE, or ca_bundle in the profile, to a file of PEM certificates.");
    }
  }
}
