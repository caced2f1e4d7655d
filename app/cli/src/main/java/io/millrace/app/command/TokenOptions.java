package io.millrace.app.command;

import io.millrace.access.TokenVerifier;
import io.millrace.data.ErrorCode;
import io.millrace.data.MillraceException;
import io.millrace.data.Secrets;
import io.millrace.serve.http.BrowserAccess;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** Which JSON Web Tokens the API accepts, and from which pages. */
final class TokenOptions {
    @Option(
            names = "--jwt-secret",
            paramLabel = "SECRET",
            description = "Accept JSON Web Tokens that are signed with this secret. It may be a secret reference.")
    private @Nullable String secret;

    @Option(
            names = "--jwt-previous-secret",
            paramLabel = "SECRET",
            description = "Also accept tokens with this secret, while --jwt-secret replaces it.")
    private @Nullable String previousSecret;

    @Option(
            names = "--jwt-keys",
            paramLabel = "URL",
            description =
                    "Accept JSON Web Tokens that are signed with a key of this key set: a URL, or the path of a file. Repeat it for each issuer.")
    private List<String> keys = new ArrayList<>();

    @Option(
            names = "--jwt-issuer",
            paramLabel = "ISSUER",
            description = "The claim iss that a token must have. Repeat it for several.")
    private List<String> issuers = new ArrayList<>();

    @Option(
            names = "--jwt-audience",
            paramLabel = "AUDIENCE",
            description =
                    "The claim aud that a token must have, or without aud its client_id. Repeat it for several. Required with --jwt-keys.")
    private List<String> audiences = new ArrayList<>();

    @Option(names = "--jwt-sql", description = "Let holders of tokens run queries with POST /api/sql.")
    private boolean allowsSql;

    @Option(
            names = "--allow-origin",
            paramLabel = "ORIGIN",
            split = ",",
            description = "The origin of pages that may call the API with a token.")
    private Set<String> origins = new LinkedHashSet<>();

    /** Null if no tokens are accepted. */
    @Nullable
    BrowserAccess access() {
        TokenVerifier tokens;
        if (secret != null && !keys.isEmpty()) {
            throw usage(
                    "--jwt-secret and --jwt-keys cannot be combined",
                    "Use the one that the issuer of your tokens signs with.");
        } else if (secret != null) {
            tokens = TokenVerifier.ofSecrets(
                    Stream.concat(Stream.of(secret), Stream.ofNullable(previousSecret))
                            .map(Secrets::resolve)
                            .toList(),
                    issuers,
                    audiences);
        } else if (previousSecret != null) {
            throw usage("--jwt-previous-secret needs --jwt-secret", "Give the new secret there.");
        } else if (!keys.isEmpty() && !audiences.isEmpty()) {
            tokens = TokenVerifier.ofKeys(keys, issuers, audiences);
        } else if (!keys.isEmpty()) {
            throw usage(
                    "--jwt-keys needs --jwt-audience",
                    "Without it, a token that the provider issued for another application would pass.");
        } else if (!issuers.isEmpty() || !audiences.isEmpty() || allowsSql || !origins.isEmpty()) {
            throw usage(
                    "--allow-origin and the options of tokens need --jwt-secret or --jwt-keys",
                    "Pages of other origins always need a token.");
        } else {
            return null;
        }
        return new BrowserAccess(
                tokens, origins.stream().map(TokenOptions::origin).collect(Collectors.toSet()), allowsSql);
    }

    /** As a browser would send it. */
    private static String origin(String given) {
        String origin = given.strip().toLowerCase(Locale.ROOT).replaceFirst("/$", "");
        if (!origin.matches("[a-z][a-z0-9+.-]*://[^/*?#@\\s]+")) {
            throw usage(
                    "'" + given + "' is not an origin",
                    "Write the scheme and the host, without a path or a wildcard: https://shop.example.com.");
        }
        return origin.replaceFirst(origin.startsWith("https:") ? ":443$" : ":80$", "");
    }

    private static MillraceException usage(String message, String hint) {
        return new MillraceException(ErrorCode.USAGE, message, hint, null);
    }
}
