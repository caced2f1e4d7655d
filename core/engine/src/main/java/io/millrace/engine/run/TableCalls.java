package io.millrace.engine.run;

import io.millrace.data.ErrorCode;
import io.millrace.data.MillraceException;
import io.millrace.dataflow.VersionedSink;
import io.millrace.engine.graph.Graph;
import io.millrace.engine.graph.GraphNode;
import java.util.concurrent.Callable;

/** Calls of the sources and sinks of tables. Whatever goes wrong there names the table. */
public final class TableCalls {
    private TableCalls() {}

    public static <T> T read(String table, Callable<T> call) {
        return run(table, "read", ErrorCode.UNAVAILABLE, call);
    }

    public static <T> T write(String table, Callable<T> call) {
        return run(table, "written", ErrorCode.UNAVAILABLE, call);
    }

    static void readInto(String table, VersionedSink.Reader reader, VersionedSink.Records records) {
        read(table, () -> {
            reader.readToEnd(records);
            return true;
        });
    }

    static void openSinks(Graph graph) {
        graph.joinSinks();
        for (GraphNode.SinkNode node : graph.sinks()) {
            write(node.table(), () -> {
                node.sink().open();
                return null;
            });
        }
    }

    static void finishSinks(Graph graph) {
        for (GraphNode.SinkNode node : graph.sinks()) {
            run(node.table(), "finished", ErrorCode.IO, () -> {
                node.sink().finish();
                return null;
            });
        }
    }

    private static <T> T run(String table, String what, ErrorCode code, Callable<T> call) {
        try {
            return call.call();
        } catch (MillraceException e) {
            throw e;
        } catch (Exception e) {
            throw new MillraceException(code, "Table " + table + " cannot be " + what + ": " + e.getMessage(), null, e);
        }
    }
}
