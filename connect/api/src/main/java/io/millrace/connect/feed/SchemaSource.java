package io.millrace.connect.feed;

import io.millrace.dataflow.TableDefinition;
import java.net.URI;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** A connector that can describe the database behind it, for {@code IMPORT FOREIGN SCHEMA}. */
public interface SchemaSource {
    /** The options of a server for a URL, with its password if it has one; empty if the URL is not for this connector. */
    Optional<Map<String, String>> serverOptions(URI url);

    /** The environment variable in which the database's own clients look for a password. */
    String passwordVariable();

    /** @param options those of a server, with secrets resolved */
    Inspector connect(Map<String, String> options);

    /** A connection that changes nothing in the database. Its methods throw {@link io.millrace.data.MillraceException}. */
    interface Inspector extends AutoCloseable {
        /** The schemas that hold the application's tables and views, each with the name that it gets in a project. */
        Map<String, String> schemas();

        /** @param schemas those to describe, each with its name in the project */
        ForeignSchema describe(Map<String, String> schemas);

        /** Of all schemas. */
        ForeignSchema.Views views();

        /** The same without the zone and the settings, which is cheaper. */
        default ForeignSchema.Views definitions() {
            return views();
        }

        /** Its roles, grants and row policies. */
        default ForeignAccess access() {
            return ForeignAccess.NONE;
        }

        /** Stays equal only while its schemas, views and rights do, and costs less than reading those. Empty if the database cannot tell. */
        default Optional<String> version() {
            return Optional.empty();
        }

        /** An estimate from the database's statistics, which scans no table. */
        default Size size(List<ForeignSchema.Table> tables) {
            return Size.UNKNOWN;
        }

        /** What keeps any table from being read. */
        List<Problem> checkServer();

        /** What keeps these tables from being read as they are declared. */
        List<Problem> check(List<TableDefinition> tables);

        @Override
        void close();
    }

    /** The size of some tables without their indexes. A part is 0 if the database has no statistics for it. */
    record Size(long rows, long bytes) {
        public static final Size UNKNOWN = new Size(0, 0);

        public Size plus(Size other) {
            return new Size(rows + other.rows, bytes + other.bytes);
        }
    }

    /**
     * Something to change in the database or in a declaration.
     *
     * @param isError whether a pipeline would stop or be unhealthy
     */
    record Problem(boolean isError, String message, String fix) {}
}
