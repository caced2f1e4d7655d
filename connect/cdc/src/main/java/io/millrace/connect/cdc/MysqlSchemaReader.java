package io.millrace.connect.cdc;

import io.millrace.base.SearchPath;
import io.millrace.connect.cdc.CatalogConnection.Row;
import io.millrace.connect.feed.ForeignSchema;
import io.millrace.data.ErrorCode;
import io.millrace.data.MillraceException;
import io.millrace.dataflow.TableDefinition;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeSet;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;

/** Reads the tables of MySQL or MariaDB, whose databases are the schemas. */
final class MysqlSchemaReader implements DatabaseInspector.SchemaReader {
    /** Where there is no primary key, {@code column_key} marks the first unique index without NULLs. */
    private static final String COLUMNS = """
            SELECT table_name AS owner, column_name AS name, data_type AS base, column_type AS type, column_key = 'PRI' AS is_key,
              numeric_precision AS digits, numeric_scale AS scale, datetime_precision AS fraction
            FROM information_schema.columns WHERE table_schema = ? ORDER BY ordinal_position""";

    private final Catalog catalog;
    private final String database;

    MysqlSchemaReader(Catalog catalog, Map<String, String> config) {
        this.catalog = catalog;
        this.database = config.getOrDefault(TablePattern.DATABASES, "");
    }

    @Override
    public Map<String, String> schemas() {
        return Map.of(database, SearchPath.PUBLIC);
    }

    @Override
    public ForeignSchema describe(Map<String, String> schemas) throws SQLException {
        List<ForeignSchema.Table> tables = new ArrayList<>();
        UnaryOperator<String> schemaPattern = TablePattern.literals(schemas.keySet().stream());
        for (String schema : new TreeSet<>(schemas.keySet())) {
            Map<String, List<Row>> byTable = catalog.connection().rows(COLUMNS, schema).stream()
                    .collect(Collectors.groupingBy(row -> row.text("owner")));
            UnaryOperator<String> pattern = TablePattern.literals(byTable.keySet().stream());
            for (Row table : catalog.connection().rows(MysqlCatalog.TABLES, schema)) {
                List<Row> columns = byTable.get(table.text("name"));
                if (columns != null && table.text("type").matches("BASE TABLE|SYSTEM VERSIONED")) {
                    tables.add(new ForeignSchema.Table(
                            schema,
                            table.text("name"),
                            columns.stream()
                                    .map(column -> new ForeignSchema.Column(column.text("name"), type(column), null))
                                    .toList(),
                            columns.stream()
                                    .filter(column -> column.is("is_key"))
                                    .map(column -> column.text("name"))
                                    .toList(),
                            Map.of(
                                    DatabaseOptions.DATABASE.key(),
                                    schemaPattern.apply(schema),
                                    DatabaseOptions.TABLE.key(),
                                    pattern.apply(table.text("name")))));
                }
            }
        }
        return new ForeignSchema(List.of(), tables);
    }

    /** The narrowest type that has all values. For a {@code time}, which can exceed a day, that is text. */
    private static String type(Row column) {
        boolean isUnsigned = column.text("type").contains("unsigned");
        String base = column.text("base").toLowerCase(Locale.ROOT);
        return switch (base) {
            case "tinyint", "year" -> "smallint";
            case "smallint" -> isUnsigned ? "integer" : "smallint";
            case "mediumint" -> "integer";
            case "int" -> isUnsigned ? "bigint" : "integer";
            case "bigint" -> isUnsigned ? "numeric(20, 0)" : "bigint";
            case "decimal" -> "numeric(" + column.number("digits") + ", " + column.number("scale") + ")";
            case "float" -> "real";
            case "double" -> "double precision";
            case "bit" -> column.number("digits") == 1 ? "boolean" : "bytea";
            case "binary", "varbinary", "tinyblob", "blob", "mediumblob", "longblob" -> "bytea";
            case "date", "uuid" -> base;
            case "json" -> "jsonb";
            case "datetime" -> "timestamp(" + column.number("fraction") + ")";
            case "timestamp" -> "timestamptz(" + column.number("fraction") + ")";
            default -> "text";
        };
    }

    @Override
    public ForeignSchema.Views views() {
        throw new MillraceException(
                ErrorCode.USAGE,
                "The views of MySQL and MariaDB cannot be imported, because Millrace does not have their dialect",
                "Leave out --views.",
                null);
    }

    @Override
    public List<Finding> checkServer() throws SQLException {
        return catalog.refresh();
    }

    @Override
    public List<Finding> differences() {
        return List.of(Finding.inDatabase(
                "Millrace compares text and ENUM values by code point, whatever their collation is",
                "Use lower() to ignore case."));
    }

    @Override
    public List<Catalog.Inspection> inspect(List<Selection> selections) throws SQLException {
        boolean hasLog = catalog.refresh().isEmpty();
        List<Catalog.Inspection> all = new ArrayList<>();
        for (Selection selection : selections) {
            Catalog.Inspection found = catalog.inspect(selection);
            List<Finding> findings = new ArrayList<>(found.findings());
            findings.addAll(hasLog ? catalog.checkJoin(selection, found) : List.of());
            all.add(new Catalog.Inspection(found.tables(), findings, null, false));
        }
        return all;
    }

    @Override
    public List<Finding> checkDeclaration(TableDefinition table, Catalog.Inspection inspection) throws SQLException {
        return catalog.checkDeclaration(table, inspection);
    }
}
