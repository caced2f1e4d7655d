package io.millrace.app;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.security.GeneralSecurityException;
import java.util.Base64;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;

/** Signs as an application or a provider would, without the libraries that verify. */
final class Signatures {
    static final String SECRET = "a secret of the test, long enough";
    static final long NEVER = 9_000_000_000L;

    private Signatures() {}

    static byte[] hmac(String secret, String text) throws GeneralSecurityException {
        Mac mac = Mac.getInstance("HmacSHA256");
        mac.init(new SecretKeySpec(secret.getBytes(UTF_8), "HmacSHA256"));
        return mac.doFinal(text.getBytes(UTF_8));
    }

    /** @param claims fields of JSON, with single quotes */
    static String token(String claims, long expirySeconds) throws GeneralSecurityException {
        Base64.Encoder base64 = Base64.getUrlEncoder().withoutPadding();
        String signed = Stream.of("{'alg':'HS256'}", "{" + claims + ",'exp':" + expirySeconds + "}")
                .map(part -> base64.encodeToString(part.replace('\'', '"').getBytes(UTF_8)))
                .collect(Collectors.joining("."));
        return signed + "." + base64.encodeToString(hmac(SECRET, signed));
    }
}
