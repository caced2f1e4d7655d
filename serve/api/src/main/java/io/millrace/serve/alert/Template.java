package io.millrace.serve.alert;

import com.fasterxml.jackson.databind.JsonNode;
import io.millrace.serve.log.ExactJson;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** A text with the values of a row in the places of <code>{{column}}</code>. Values are put in once and never read as a template. */
record Template(String text) {
    private static final Pattern PLACE = Pattern.compile("\\{\\{([^{}]*)}}");

    List<String> columns() {
        return PLACE.matcher(text)
                .results()
                .map(place -> place.group(1).strip())
                .toList();
    }

    boolean hasOpenPlace() {
        return PLACE.matcher(text).replaceAll(" ").contains("{{");
    }

    String fill(JsonNode row) {
        return PLACE.matcher(text)
                .replaceAll(place -> Matcher.quoteReplacement(
                        ExactJson.text(row.path(place.group(1).strip()))));
    }
}
