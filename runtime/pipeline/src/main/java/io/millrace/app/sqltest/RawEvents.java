package io.millrace.app.sqltest;

import io.millrace.app.sqltest.syntax.Literal;
import io.millrace.app.sqltest.syntax.Step;
import io.millrace.connect.format.DecodingSource;
import io.millrace.data.MillraceException;
import io.millrace.data.NotNativeException;
import io.millrace.dataflow.Connectors;
import io.millrace.dataflow.Source;
import io.millrace.dataflow.SourceBatch;
import io.millrace.dataflow.SourceRequest;
import io.millrace.planner.text.SqlError;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Decodes the raw events of a test with the real source of their table, which is never opened. */
final class RawEvents {
    private final Connectors connectors;
    private long offset;

    RawEvents(Connectors connectors) {
        this.connectors = connectors;
    }

    List<Action.Event> decode(Step.InsertEvents insert, List<InputTable> readers, long clockMillis) {
        List<DecodingSource.Event> raw = new ArrayList<>();
        for (Step.Event event : insert.events()) {
            raw.add(new DecodingSource.Event(bytes(event.key()), bytes(event.value()), offset++, clockMillis));
        }
        List<Action.Event> events = new ArrayList<>();
        for (InputTable reader : readers) {
            if (reader.isLookedUp()) {
                throw refused(insert, "it is a lookup table");
            }
            for (InputTable.Scan scan : reader.scans()) {
                List<SourceBatch> batches = decode(insert, scan, raw);
                for (int i = 0; i < batches.size(); i++) {
                    if (i == events.size()) {
                        events.add(new Action.Event(List.of(), new ArrayList<>()));
                    }
                    events.get(i).decoded().add(new Action.Decoded(reader, scan, batches.get(i)));
                }
            }
        }
        return events;
    }

    private List<SourceBatch> decode(Step.InsertEvents insert, InputTable.Scan scan, List<DecodingSource.Event> raw) {
        SourceRequest request = scan.request();
        // Such as avro-confluent.url. A format that has an address would send requests to it.
        if (request.table().options().keySet().stream().anyMatch(option -> option.endsWith(".url"))) {
            throw refused(insert, "its format needs a schema registry");
        }
        List<SourceBatch> batches;
        try (Source source = connectors.createSource(request)) {
            if (scan.allowsTruncations()) {
                source.allowTruncations();
            }
            batches = source instanceof DecodingSource decoding ? decoding.decode(raw) : null;
        } catch (MillraceException | NotNativeException e) {
            throw insert.place().error("These events cannot be decoded: " + e.getMessage(), null);
        }
        if (batches == null) {
            throw refused(insert, "its connector does not decode events with a format of Millrace");
        }
        return batches;
    }

    private static SqlError refused(Step.InsertEvents insert, String reason) {
        return insert.table()
                .place()
                .error(
                        "A test cannot give raw events to '" + insert.table().text() + "': " + reason,
                        "Insert rows with VALUES.");
    }

    private static byte @Nullable [] bytes(Literal literal) {
        return literal.kind() == Literal.Kind.NULL ? null : LiteralValues.bytes(literal);
    }
}
