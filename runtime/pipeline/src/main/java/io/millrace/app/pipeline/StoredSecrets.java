package io.millrace.app.pipeline;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.node.TextNode;
import io.millrace.base.AtomicFile;
import io.millrace.base.Json;
import io.millrace.data.SecretOptions;
import io.millrace.data.Secrets;
import io.millrace.engine.recovery.UnusableStateException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BinaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Keeps the passwords that SQL has in clear text out of {@link StoredPlan#FILE}. A version must run after its SQL has changed, so they are in a
 * file beside it that only the owner can read, and the plan has their numbers. That list only grows, and is written first: it fits the plan after any crash.
 */
public final class StoredSecrets {
    /** It begins with the plan's name, so it is copied with the plan. */
    static final String FILE = StoredPlan.FILE + ".secrets";

    /** The field that marks a plan whose secrets are in the separate file. */
    private static final String MARK = "hasSecrets";

    private static final Pattern PLACEHOLDER = Pattern.compile("\\$\\{secret:(\\d{1,9})}");

    private StoredSecrets() {}

    /** Stores the secrets of a plan in a folder, and returns the plan without them. */
    public static String separate(String json, Path folder) throws IOException {
        if (!(Json.exactMapper().readTree(json) instanceof ObjectNode plan) || plan.has(MARK) || !hasSecrets(plan)) {
            return json;
        }
        List<String> stored = read(folder);
        List<String> secrets = new ArrayList<>(stored);
        replaceTexts(plan, "", (key, text) -> withPlaceholders(key, text, secrets));
        if (!secrets.equals(stored)) {
            AtomicFile.writeOwnerOnly(folder.resolve(FILE), out -> Json.mapper().writeValue(out, secrets));
        }
        return plan.put(MARK, true).toString();
    }

    /** Every option of a plan comes from its SQL or its settings. */
    private static boolean hasSecrets(ObjectNode plan) {
        return Stream.concat(
                                Stream.of(plan.path("sql")),
                                plan.path("files").valueStream().map(file -> file.path("text")))
                        .anyMatch(text -> SecretOptions.occursIn(text.asText()))
                || plan.path("configuration")
                        .propertyStream()
                        .anyMatch(
                                each -> isLiteral(each.getKey(), each.getValue().asText()));
    }

    private static boolean isLiteral(String key, String value) {
        return SecretOptions.isSecret(key) && !Secrets.REFERENCE.matcher(value).find();
    }

    private static String withPlaceholders(String key, String text, List<String> secrets) {
        // A text that looks like a placeholder is hidden too, so that it comes back as it was.
        String hidden = isLiteral(key, text)
                ? "*".repeat(text.length())
                : PLACEHOLDER
                        .matcher(SecretOptions.hideInPlan(text))
                        .replaceAll(found -> "*".repeat(found.group().length()));
        return Pattern.compile("\\*+").matcher(hidden).replaceAll(stars -> {
            String secret = text.substring(stars.start(), stars.end());
            if (secret.equals(stars.group())) {
                return secret;
            } else if (!secrets.contains(secret)) {
                secrets.add(secret);
            }
            return Matcher.quoteReplacement("${secret:" + secrets.indexOf(secret) + "}");
        });
    }

    /** Puts the secrets back into a plan that was read from a folder. */
    static void restore(ObjectNode plan, Path folder, Addresses addresses) throws IOException {
        if (plan.remove(MARK) == null) {
            return;
        }
        List<String> secrets = read(folder);
        replaceTexts(
                plan,
                "",
                (key, text) -> PLACEHOLDER.matcher(text).replaceAll(found -> {
                    int number = Integer.parseInt(found.group(1));
                    if (number >= secrets.size()) {
                        throw new UnusableStateException(
                                folder.resolve(FILE) + " lacks a password of the plan beside it",
                                "Restore the file from a backup.",
                                null);
                    }
                    return Matcher.quoteReplacement(addresses.located(secrets.get(number)));
                }));
    }

    private static List<String> read(Path folder) throws IOException {
        Path file = folder.resolve(FILE);
        return Files.exists(file) ? List.of(Json.mapper().readValue(file.toFile(), String[].class)) : List.of();
    }

    private static JsonNode replaceTexts(JsonNode node, String key, BinaryOperator<String> replacement) {
        if (node instanceof ObjectNode object) {
            object.properties()
                    .forEach(each -> each.setValue(replaceTexts(each.getValue(), each.getKey(), replacement)));
        } else if (node instanceof ArrayNode array) {
            for (int i = 0; i < array.size(); i++) {
                array.set(i, replaceTexts(array.get(i), "", replacement));
            }
        }
        return node.isTextual() ? TextNode.valueOf(replacement.apply(key, node.asText())) : node;
    }
}
