package io.millrace.connect.s3;

import io.millrace.base.Threads;
import java.io.UncheckedIOException;
import java.net.URI;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ScheduledExecutorService;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.auth.credentials.AnonymousCredentialsProvider;
import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;
import software.amazon.awssdk.auth.credentials.AwsCredentialsProvider;
import software.amazon.awssdk.auth.credentials.AwsCredentialsProviderChain;
import software.amazon.awssdk.auth.credentials.AwsSessionCredentials;
import software.amazon.awssdk.auth.credentials.ContainerCredentialsProvider;
import software.amazon.awssdk.auth.credentials.EnvironmentVariableCredentialsProvider;
import software.amazon.awssdk.auth.credentials.InstanceProfileCredentialsProvider;
import software.amazon.awssdk.auth.credentials.ProfileCredentialsProvider;
import software.amazon.awssdk.auth.credentials.StaticCredentialsProvider;
import software.amazon.awssdk.auth.credentials.SystemPropertyCredentialsProvider;
import software.amazon.awssdk.auth.credentials.WebIdentityTokenFileCredentialsProvider;
import software.amazon.awssdk.core.exception.SdkClientException;
import software.amazon.awssdk.http.urlconnection.UrlConnectionHttpClient;
import software.amazon.awssdk.profiles.ProfileFile;
import software.amazon.awssdk.profiles.ProfileFileSupplier;
import software.amazon.awssdk.profiles.ProfileFileSystemSetting;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.regions.providers.AwsProfileRegionProvider;
import software.amazon.awssdk.regions.providers.AwsRegionProviderChain;
import software.amazon.awssdk.regions.providers.SystemSettingsRegionProvider;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.S3ClientBuilder;

/**
 * Who asks, and whom: by Flink's settings {@code s3.…}, which are system properties here, then by the variables and files that all
 * programs for AWS know. The machine's own service for credentials is asked only if {@code AWS_EC2_METADATA_DISABLED=false} says so:
 * where there is none, that takes seconds.
 */
final class S3Settings {
    private static final String PREFIX = "s3.";

    /** The SDK's own executor outlives a client that is closed during a request. */
    private static final ScheduledExecutorService TIMEOUTS = Threads.timerOnDemand("s3 timeouts");

    private S3Settings() {}

    /** @param given the settings of the process; see {@link #given} */
    static S3Client connect(Map<String, String> given) {
        return connect(given, Map.of(), credentials(given));
    }

    /** With settings that go before those of the process, and whose credentials may change from one request to the next. */
    static S3Client connect(Map<String, String> given, Supplier<Map<String, String>> settings) {
        return connect(given, settings.get(), () -> {
            Map<String, String> now = settings.get();
            String key = now.get(PREFIX + "access-key");
            String secret = now.get(PREFIX + "secret-key");
            String token = now.get(PREFIX + "session-token");
            if (key == null || secret == null) {
                throw SdkClientException.create("The credentials for S3 lack an access key or a secret key");
            }
            return token == null
                    ? AwsBasicCredentials.create(key, secret)
                    : AwsSessionCredentials.create(key, secret, token);
        });
    }

    private static S3Client connect(
            Map<String, String> given, Map<String, String> own, AwsCredentialsProvider credentials) {
        String endpoint = first(
                own.get(PREFIX + "endpoint"),
                given.get(PREFIX + "endpoint"),
                variable("AWS_ENDPOINT_URL_S3"),
                variable("AWS_ENDPOINT_URL"));
        String pathStyle = first(
                own.get(PREFIX + "path-style-access"),
                given.get(PREFIX + "path.style.access"),
                given.get(PREFIX + "path-style-access"));
        S3ClientBuilder client = S3Client.builder()
                .httpClientBuilder(UrlConnectionHttpClient.builder())
                .overrideConfiguration(settings -> settings.scheduledExecutorService(TIMEOUTS))
                .region(region(given, own))
                .credentialsProvider(credentials)
                .forcePathStyle(pathStyle == null ? endpoint != null : Boolean.parseBoolean(pathStyle))
                .crossRegionAccessEnabled(endpoint == null);
        if (endpoint != null) {
            client.endpointOverride(URI.create(endpoint.contains("://") ? endpoint : "https://" + endpoint));
        }
        return client.build();
    }

    /** The settings that can change while the process runs. */
    static Map<String, String> given() {
        Map<String, String> given = new TreeMap<>();
        for (String name : System.getProperties().stringPropertyNames()) {
            if (name.startsWith(PREFIX)) {
                given.put(name, System.getProperty(name));
            }
        }
        return given;
    }

    private static @Nullable String variable(String name) {
        return System.getenv(name);
    }

    private static @Nullable String first(@Nullable String... values) {
        for (String value : values) {
            if (value != null && !value.isEmpty()) {
                return value;
            }
        }
        return null;
    }

    private static Region region(Map<String, String> given, Map<String, String> own) {
        String name = first(
                own.get(PREFIX + "region"),
                own.get(PREFIX + "endpoint.region"),
                given.get(PREFIX + "region"),
                given.get(PREFIX + "endpoint.region"));
        if (name != null) {
            return Region.of(name);
        }
        try {
            return new AwsRegionProviderChain(new SystemSettingsRegionProvider(), new AwsProfileRegionProvider())
                    .getRegion();
        } catch (SdkClientException e) {
            return Region.US_EAST_1; // buckets elsewhere are found from there
        }
    }

    private static AwsCredentialsProvider credentials(Map<String, String> given) {
        String key = given.get(PREFIX + "access-key");
        String secret = given.get(PREFIX + "secret-key");
        if (key != null && secret != null) {
            return StaticCredentialsProvider.create(AwsBasicCredentials.create(key, secret));
        }
        return credentials(
                ProfileFileSupplier.defaultSupplier(), ProfileFileSystemSetting.AWS_PROFILE.getStringValueOrThrow());
    }

    /** Requests are anonymous only if nothing names credentials. Otherwise an expired login would look like a lack of rights. */
    static AwsCredentialsProvider credentials(Supplier<ProfileFile> profiles, String profile) {
        List<AwsCredentialsProvider> providers = new ArrayList<>(List.of(
                SystemPropertyCredentialsProvider.create(),
                EnvironmentVariableCredentialsProvider.create(),
                WebIdentityTokenFileCredentialsProvider.create(),
                ProfileCredentialsProvider.builder()
                        .profileFile(profiles)
                        .profileName(profile)
                        .build(),
                ContainerCredentialsProvider.create()));
        if ("false".equalsIgnoreCase(variable("AWS_EC2_METADATA_DISABLED"))) {
            providers.add(InstanceProfileCredentialsProvider.create());
        }
        boolean hasRole = first(
                        variable("AWS_WEB_IDENTITY_TOKEN_FILE"),
                        variable("AWS_CONTAINER_CREDENTIALS_RELATIVE_URI"),
                        variable("AWS_CONTAINER_CREDENTIALS_FULL_URI"))
                != null;
        AwsCredentialsProvider chain = AwsCredentialsProviderChain.of(providers.toArray(AwsCredentialsProvider[]::new));
        return hasRole || namesCredentials(profiles, profile) ? chain : orAnonymous(chain);
    }

    private static boolean namesCredentials(Supplier<ProfileFile> profiles, String profile) {
        try {
            return profiles.get().profile(profile).stream()
                    .flatMap(found -> found.properties().keySet().stream())
                    .anyMatch(property -> property.matches("sso_.*|role_arn|credential_process|login_session"));
        } catch (IllegalArgumentException | UncheckedIOException e) {
            return false; // other sources of credentials do not depend on a file that is malformed
        }
    }

    /** For public buckets. As the last link of the chain, the anonymous provider would be kept for good after one failure of the others. */
    static AwsCredentialsProvider orAnonymous(AwsCredentialsProvider chain) {
        return () -> {
            try {
                return chain.resolveCredentials();
            } catch (SdkClientException e) {
                return AnonymousCredentialsProvider.create().resolveCredentials();
            }
        };
    }
}
