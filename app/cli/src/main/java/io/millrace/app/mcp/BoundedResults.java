package io.millrace.app.mcp;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.node.TextNode;

/** Cuts the results of tools to a size that fits into a model's context. Whatever is cut says so. */
final class BoundedResults {
    static final int MAX_CHARACTERS = 40_000;
    static final int MAX_VALUE_CHARACTERS = 2_000;

    /** Room for the fields that report a cut. */
    private static final int RESERVE = 500;

    private BoundedResults() {}

    /**
     * A result whose bulk is one list, as JSON. Long strings are shortened, and the list loses its end.
     *
     * @param result is changed; it has {@code "truncated": true} if its list is incomplete already
     * @param advice how to get the rest
     */
    static String json(ObjectNode result, String listName, String advice) {
        shortenStrings(result);
        JsonNode all = result.path(listName);
        ArrayNode kept = result.putArray(listName);
        int room = MAX_CHARACTERS - RESERVE - result.toString().length();
        for (JsonNode element : all) {
            room -= element.toString().length() + 1;
            if (room < 0) {
                break;
            }
            kept.add(element);
        }
        if (kept.size() < all.size() || result.path("truncated").asBoolean()) {
            String reason = kept.size() < all.size() ? ", to fit into " + MAX_CHARACTERS + " characters" : "";
            result.put("truncated", true)
                    .put(
                            "note",
                            "'" + listName + "' is cut after " + kept.size() + " entries" + reason + ". " + advice);
        }
        return text(result.toString()); // the fields beside the list can be too large by themselves
    }

    static String text(String text) {
        return text.length() <= MAX_CHARACTERS ? text : cut(text, MAX_CHARACTERS - RESERVE);
    }

    private static JsonNode shortenStrings(JsonNode node) {
        if (node instanceof ObjectNode object) {
            object.properties().forEach(field -> field.setValue(shortenStrings(field.getValue())));
        } else if (node instanceof ArrayNode array) {
            for (int i = 0; i < array.size(); i++) {
                array.set(i, shortenStrings(array.get(i)));
            }
        } else if (node.isTextual() && node.textValue().length() > MAX_VALUE_CHARACTERS) {
            return TextNode.valueOf(cut(node.textValue(), MAX_VALUE_CHARACTERS));
        }
        return node;
    }

    private static String cut(String text, int length) {
        int end = Character.isHighSurrogate(text.charAt(length - 1)) ? length - 1 : length;
        return text.substring(0, end) + "… [cut after " + text.codePointCount(0, end) + " of "
                + text.codePointCount(0, text.length()) + " characters]";
    }
}
