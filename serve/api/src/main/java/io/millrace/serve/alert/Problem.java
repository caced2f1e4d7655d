package io.millrace.serve.alert;

import com.fasterxml.jackson.databind.JsonNode;
import io.millrace.serve.log.ExactJson;
import java.util.HexFormat;
import java.util.Map;
import java.util.TreeMap;
import org.apache.commons.codec.digest.DigestUtils;

/**
 * What is wrong, as the newest row says it.
 *
 * @param fingerprint the same for all rows that mean the same problem
 * @param labels the values that name it, those of {@code group} among them
 * @param row a JSON null if there is none, or it is too large to be kept
 * @param count rows that have this fingerprint
 */
public record Problem(
        String fingerprint,
        String severity,
        String title,
        String text,
        Map<String, String> labels,
        Map<String, String> group,
        JsonNode row,
        long count) {
    /** One that no row stands for. */
    static Problem without(String severity, String title, String text, Map<String, String> labels) {
        return new Problem(
                hash(new TreeMap<>(labels)), severity, title, text, labels, Map.of(), ExactJson.MAPPER.nullNode(), 1);
    }

    /** A newer row of this problem, with the counts of both. */
    Problem followedBy(Problem newer) {
        return new Problem(
                fingerprint, severity, newer.title, newer.text, labels, group, newer.row, count + newer.count);
    }

    /** Fingerprints are stored: with another function, all open alerts would be sent anew. */
    static String hash(Object parts) {
        return HexFormat.of().formatHex(DigestUtils.sha256(ExactJson.bytes(parts)), 0, 10);
    }
}
