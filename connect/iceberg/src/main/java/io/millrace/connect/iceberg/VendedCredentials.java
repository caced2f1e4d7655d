package io.millrace.connect.iceberg;

import io.millrace.connect.file.FileLocation;
import java.io.IOException;
import java.net.URI;
import java.nio.file.FileSystem;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import org.apache.iceberg.io.StorageCredential;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The credentials for S3 that a REST catalog gives out with a table, and the buckets that are opened with them. They are renewed by loading
 * the table again, which every catalog supports: before they expire, and when S3 refuses them. From any thread.
 */
final class VendedCredentials implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(VendedCredentials.class);

    private static final String ACCESS_KEY = "s3.access-key-id";
    private static final String EXPIRES_AT = "s3.session-token-expires-at-ms";

    /** Iceberg's names of settings, and those of the file system. */
    private static final Map<String, String> SETTINGS = Map.of(
            ACCESS_KEY,
            "s3.access-key",
            "s3.secret-access-key",
            "s3.secret-key",
            "s3.session-token",
            "s3.session-token",
            "s3.endpoint",
            "s3.endpoint",
            "s3.path-style-access",
            "s3.path-style-access",
            "s3.region",
            "s3.region",
            "client.region",
            "s3.endpoint.region");

    /** How long before their expiry credentials are renewed, and how often if they have none. */
    private static final long MARGIN_MILLIS = Duration.ofMinutes(5).toMillis();

    /** Between renewals that have failed or were caused by a refusal. S3 also refuses requests for objects that are not there. */
    private static final long PAUSE_MILLIS = Duration.ofSeconds(10).toMillis();

    /** The fields {@code config} and {@code storage-credentials} of the catalog's answer. */
    record Grant(Map<String, String> config, List<StorageCredential> credentials) {
        /** The longest prefix of the location that has credentials; empty for those in {@code config}. */
        private String prefixOf(String location) {
            return credentials.stream()
                    .map(StorageCredential::prefix)
                    .filter(location::startsWith)
                    .max(Comparator.comparingInt(String::length))
                    .orElse("");
        }

        private Map<String, String> at(String prefix) {
            Map<String, String> all = new HashMap<>(config);
            String longest = prefixOf(prefix);
            credentials.stream()
                    .filter(credential -> credential.prefix().equals(longest))
                    .forEach(credential -> all.putAll(credential.config()));
            return all;
        }

        /** Never prints a secret. */
        @Override
        public String toString() {
            return "Grant";
        }
    }

    private final Supplier<Grant> catalog;
    private final InstantSource clock;

    /** By bucket and prefix. */
    private final Map<List<String>, FileSystem> buckets = new HashMap<>();

    private Grant grant;
    private long grantedMillis;
    private long nextAttemptMillis;

    /** @param catalog loads the table again */
    VendedCredentials(Grant grant, Supplier<Grant> catalog, InstantSource clock) {
        this.grant = grant;
        this.catalog = catalog;
        this.clock = clock;
        this.grantedMillis = clock.millis();
    }

    /** The file at a location, opened with the catalog's credentials; empty if it gives none for it. */
    synchronized Optional<Path> path(String location) {
        String prefix = grant.prefixOf(location);
        if (!location.matches("(?s)s3[an]?://.+/.*") || !grant.at(prefix).containsKey(ACCESS_KEY)) {
            return Optional.empty();
        }
        String[] parts = location.split("/", 4);
        return Optional.of(buckets.computeIfAbsent(List.of(parts[2], prefix), key -> open(parts[2], prefix))
                .getPath("/" + parts[3]));
    }

    /** The keys of the environment are described at {@code S3Provider.newFileSystem}. */
    private FileSystem open(String bucket, String prefix) {
        Supplier<Map<String, String>> settings = () -> settings(prefix);
        Runnable refused = this::renewAfterRefusal;
        return FileLocation.bucket(URI.create("s3://" + bucket), Map.of("settings", settings, "refused", refused));
    }

    /** The settings for the next request. While the credentials are still valid, the catalog may be away. */
    synchronized Map<String, String> settings(String prefix) {
        String expiry = grant.at(prefix).get(EXPIRES_AT);
        long expiresMillis = expiry == null ? Long.MAX_VALUE : Long.parseLong(expiry);
        long dueMillis = expiry == null
                ? grantedMillis + MARGIN_MILLIS
                : expiresMillis - Math.min(MARGIN_MILLIS, (expiresMillis - grantedMillis) / 2);
        long now = clock.millis();
        if (now >= expiresMillis) {
            renew();
        } else if (now >= Math.max(dueMillis, nextAttemptMillis)) {
            try {
                renew();
            } catch (RuntimeException e) {
                nextAttemptMillis = now + PAUSE_MILLIS;
                LOG.warn("The Iceberg catalog has not renewed its credentials for S3 yet: {}", e.getMessage());
            }
        }
        Map<String, String> settings = new HashMap<>();
        grant.at(prefix).forEach((key, value) -> {
            if (SETTINGS.containsKey(key)) {
                settings.put(SETTINGS.get(key), value);
            }
        });
        return settings;
    }

    private synchronized void renewAfterRefusal() {
        if (clock.millis() >= nextAttemptMillis) {
            renew();
            nextAttemptMillis = clock.millis() + PAUSE_MILLIS;
        }
    }

    private void renew() {
        grant = catalog.get();
        grantedMillis = clock.millis();
    }

    @Override
    public synchronized void close() throws IOException {
        for (FileSystem bucket : buckets.values()) {
            bucket.close();
        }
        buckets.clear();
    }
}
