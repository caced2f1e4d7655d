package io.millrace.connect.opensearch;

import com.fasterxml.jackson.core.io.JsonStringEncoder;
import io.millrace.connect.format.ByteSink;
import org.jspecify.annotations.Nullable;

/**
 * What happens to one document.
 *
 * @param document its new content in JSON; empty if it goes
 * @param distinction see {@link DocumentId#distinction}
 */
record DocumentChange(
        Action action,
        String index,
        String id,
        byte[] document,
        @Nullable String distinction) {
    /** Bytes of an action line beside its index and id, and of what stands around the document: no more than that. */
    private static final int FRAME_BYTES = 512;

    /** What the server is asked to do, by its own names. */
    enum Action {
        /** A document by its key, new or not. */
        UPDATE,
        /** A document that nobody changes; refused if it is there already, which is where it should be. */
        CREATE,
        DELETE
    }

    /** Which document it is. */
    record Place(String index, String id) {}

    DocumentChange(Action action, String index, String id, byte[] document) {
        this(action, index, id, document, null);
    }

    static DocumentChange deletion(String index, String id) {
        return new DocumentChange(Action.DELETE, index, id, new byte[0]);
    }

    Place place() {
        return new Place(index, id);
    }

    /** How much of a request it takes, at most. */
    long bytes(DocumentForm form) {
        long copies = action == Action.UPDATE && form.beforeCopy().length > 0 ? 2 : 1;
        return FRAME_BYTES + copies * document.length + 6L * (index.length() + id.length());
    }

    /** Appends its lines to the body of a bulk request. */
    void write(DocumentForm form, ByteSink into) {
        into.putAscii(
                switch (action) {
                    case UPDATE -> "{\"update\":{\"retry_on_conflict\":3,\"_index\":\"";
                    case CREATE -> "{\"create\":{\"_index\":\"";
                    case DELETE -> "{\"delete\":{\"_index\":\"";
                });
        into.put(JsonStringEncoder.getInstance().quoteAsUTF8(index));
        into.putAscii("\",\"_id\":\"");
        into.put(JsonStringEncoder.getInstance().quoteAsUTF8(id));
        into.putAscii("\"}}\n");
        if (action == Action.UPDATE) {
            into.put(form.beforeUpdate());
            into.put(document);
            if (form.beforeCopy().length > 0) {
                into.put(form.beforeCopy());
                into.put(document);
            }
            into.put(form.afterUpdate());
            into.put((byte) '\n');
        } else if (action == Action.CREATE) {
            into.put(document);
            into.put((byte) '\n');
        }
    }
}
