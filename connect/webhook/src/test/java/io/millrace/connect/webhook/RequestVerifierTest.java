package io.millrace.connect.webhook;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.connect.TableOptions;
import io.millrace.dataflow.TableDefinition;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.flink.table.types.logical.RowType;
import org.junit.jupiter.api.Test;

/** The signatures of GitHub and Standard Webhooks are the examples that these publish; the others were computed with Python's hmac. */
class RequestVerifierTest {
    private static final Instant SENT = Instant.ofEpochSecond(1_614_265_330);

    private static RequestVerifier verifier(Map<String, String> options) {
        return new RequestVerifier(
                new TableOptions(new TableDefinition("t", "t", RowType.of(), List.of(), List.of(), options)));
    }

    /** Each header and the body are signed. */
    private static void assertVerifies(Map<String, String> options, Map<String, String> headers, String body) {
        RequestVerifier verifier = verifier(options);
        byte[] bytes = body.getBytes(UTF_8);
        assertThat(verifier.refusal(headers, bytes, SENT.plusSeconds(300))).isEmpty();
        assertThat(verifier.refusal(headers, (body + " ").getBytes(UTF_8), SENT))
                .isPresent();
        for (String name : headers.keySet()) {
            Map<String, String> changed = new HashMap<>(headers);
            for (String value : List.of(headers.get(name).replace('0', '1'), "", "sha256=", "v1,")) {
                changed.put(name, value);
                assertThat(verifier.refusal(changed, bytes, SENT)).as(name).isPresent();
            }
            changed.remove(name);
            assertThat(verifier.refusal(changed, bytes, SENT)).as(name).isPresent();
        }
        for (int seconds : new int[] {-301, 301}) {
            assertThat(verifier.refusal(headers, bytes, SENT.plusSeconds(seconds))
                            .isEmpty())
                    .isEqualTo(options.containsValue("github"));
        }
    }

    @Test
    void github() {
        assertVerifies(
                Map.of("signature", "github", "secret", "It's a Secret to Everybody"),
                Map.of(
                        "x-hub-signature-256",
                        "sha256=757107ea0eb2509fc211221cce984b8a37570b6d7586c22c46f4379c8b043e17"),
                "Hello, World!");
    }

    @Test
    void standardWebhooksWithSeveralSignatures() {
        assertVerifies(
                Map.of("signature", "standard", "secret", "whsec_MfKQ9r8GKYqrTwjUPD8ILPZIo2LaLaSw"),
                Map.of(
                        "webhook-id",
                        "msg_p5jXN8AQM9LWM0D4loKWxJek",
                        "webhook-timestamp",
                        "1614265330",
                        "webhook-signature",
                        "v1a,AAAA v1,? v1,g0hM9SsE+OTPJTGt/tmIKtSyZlE3uFJELVlNIOLJ1OE="),
                "{\"test\": 2432232314}");
    }

    @Test
    void stripeDuringARotation() {
        assertVerifies(
                Map.of("signature", "stripe", "secret", "whsec_new", "previous-secret", "whsec_old"),
                Map.of(
                        "stripe-signature",
                        "t=1614265330,v1=ab,v1=45f0504df6082d85b7647910f661c8a3b13a68c6377931f76c4a622a73dd73d6,v0=cd"),
                "{\"id\":\"é\"}");
    }

    @Test
    void aGeneralScheme() {
        assertVerifies(
                Map.of(
                        "signature",
                        "hmac",
                        "secret",
                        "s",
                        "signature.header",
                        "X-Mac",
                        "signature.prefix",
                        "v0=",
                        "signature.algorithm",
                        "sha512",
                        "signature.encoding",
                        "base64",
                        "timestamp.header",
                        "X-Time",
                        "signature.payload",
                        "v0:{timestamp}:{body}"),
                Map.of(
                        "x-mac",
                        "v0=RJUWHCPSmxW/jkwfU17POTQnDN8sgewo56tZ51m+mTNNMQCrGoI7/YEaRjW7KNaa7N6KuPbBT+Sxgnnq2Prhsg==",
                        "x-time",
                        "1614265330"),
                "a=b");
    }

    @Test
    void optionsThatWouldProtectNothingAreRefused() {
        assertThatThrownBy(() -> verifier(Map.of("signature", "github", "secret", "")))
                .hasMessageContaining("empty");
        assertThatThrownBy(() -> verifier(Map.of(
                        "signature",
                        "hmac",
                        "secret",
                        "s",
                        "timestamp.header",
                        "X-Time",
                        "signature.payload",
                        "{body}")))
                .hasMessageContaining("signature.payload");
    }

    @Test
    void anIdIsKnownAtLeastForItsRetention() {
        byte[] restored = {1};
        byte[] added = {2};
        try (SeenIds seen = new SeenIds("t", Duration.ofMillis(100), 1_000)) {
            seen.restore(restored, 999);
            seen.restore(added, 899);
            assertThat(List.of(
                            seen.add(restored, 1_099),
                            seen.add(added, 1_099),
                            seen.add(added, 1_199),
                            seen.add(restored, 1_199)))
                    .containsExactly(false, true, false, true);
        }
    }
}
