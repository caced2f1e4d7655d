package io.millrace.connect.openai;

import com.knuddels.jtokkit.Encodings;
import com.knuddels.jtokkit.api.Encoding;
import com.knuddels.jtokkit.api.EncodingRegistry;
import com.knuddels.jtokkit.api.EncodingType;
import com.knuddels.jtokkit.api.IntArrayList;
import org.apache.flink.configuration.ReadableConfig;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Keeps texts within {@code max-context-size} tokens, counted as OpenAI's models do. */
final class ContextLimit {
    private static final Logger LOG = LoggerFactory.getLogger(ContextLimit.class);
    private static final EncodingRegistry ENCODINGS = Encodings.newLazyEncodingRegistry();

    private final String name;
    private final Encoding encoding;
    private final int maxTokens;
    private final OpenAiOptions.Overflow action;

    ContextLimit(String name, ReadableConfig options) {
        this.name = name;
        this.encoding = ENCODINGS
                .getEncodingForModel(options.get(OpenAiOptions.MODEL))
                .orElseGet(() -> ENCODINGS.getEncoding(EncodingType.CL100K_BASE));
        this.maxTokens = options.get(OpenAiOptions.MAX_CONTEXT_SIZE);
        this.action = options.get(OpenAiOptions.OVERFLOW);
    }

    /** What is sent of a text; null if its row is to be skipped. */
    @Nullable
    String fit(String text) {
        IntArrayList tokens = encoding.encodeOrdinary(text);
        if (tokens.size() <= maxTokens) {
            return text;
        }
        if (action.name().endsWith("_LOG")) {
            LOG.warn("Model {} takes {} tokens, a text has {}: {}", name, maxTokens, tokens.size(), action);
        }
        return switch (action) {
            case TRUNCATED_TAIL, TRUNCATED_TAIL_LOG -> decode(tokens, 0);
            case TRUNCATED_HEAD, TRUNCATED_HEAD_LOG -> decode(tokens, tokens.size() - maxTokens);
            case SKIPPED, SKIPPED_LOG -> null;
        };
    }

    private String decode(IntArrayList tokens, int from) {
        IntArrayList kept = new IntArrayList(maxTokens);
        for (int i = 0; i < maxTokens; i++) {
            kept.add(tokens.get(from + i));
        }
        // A token can end in the middle of a character.
        return encoding.decode(kept).replaceAll("^\\uFFFD{1,3}|\\uFFFD$", "");
    }
}
