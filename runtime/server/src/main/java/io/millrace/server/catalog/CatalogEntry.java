package io.millrace.server.catalog;

import com.fasterxml.jackson.databind.JsonNode;
import io.millrace.base.Json;
import io.millrace.data.ErrorCode;
import io.millrace.data.MillraceException;
import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** One revision in the log, as JSON: a whole image, or the records that lead to it from the revision before. */
record CatalogEntry(int format, long revision, @Nullable CatalogImage snapshot, List<CatalogRecord> records) {
    private static final int FORMAT = 1;

    static byte[] ofSnapshot(CatalogImage image) {
        return new CatalogEntry(FORMAT, image.revision(), image, List.of()).encode();
    }

    static byte[] ofRecords(long revision, List<CatalogRecord> records) {
        return new CatalogEntry(FORMAT, revision, null, records).encode();
    }

    private byte[] encode() {
        return Json.bytes(this);
    }

    /** Skips entries that arrived late, after their writer had given up on them. */
    static CatalogImage replay(List<byte[]> entries) {
        CatalogImage image = CatalogImage.EMPTY;
        long newest = 0;
        for (byte[] bytes : entries) {
            CatalogEntry entry = decode(bytes);
            newest = Math.max(newest, entry.revision);
            if (entry.snapshot != null) {
                image = entry.revision > image.revision() ? entry.snapshot : image;
            } else if (entry.revision == image.revision() + 1) {
                image = image.apply(entry.revision, entry.records);
            }
        }
        if (newest > image.revision()) {
            throw damaged("revision " + (image.revision() + 1) + " is missing", null);
        }
        return image;
    }

    private static CatalogEntry decode(byte[] bytes) {
        try {
            JsonNode json = Json.parse(bytes);
            if (json.path("format").asInt() > FORMAT) {
                throw new MillraceException(
                        ErrorCode.DATA,
                        "The project's catalog was written by a newer release of Millrace",
                        "Run that release.",
                        null);
            }
            return Json.lenientReader().treeToValue(json, CatalogEntry.class);
        } catch (IOException e) {
            throw damaged("an entry is malformed", e);
        }
    }

    private static MillraceException damaged(String reason, @Nullable Throwable cause) {
        return new MillraceException(
                ErrorCode.DATA,
                "The project's catalog is damaged: " + reason,
                "Restore a backup. To start from the SQL files alone, delete catalog.key in the data directory or .millrace, and in the state store.",
                cause);
    }
}
