package io.millrace.connect.cdc;

import static java.util.Objects.requireNonNull;

import io.millrace.base.SearchPath;
import io.millrace.connect.cdc.CatalogConnection.Row;
import io.millrace.connect.feed.ForeignSchema;
import java.sql.SQLException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Writes the types of a PostgreSQL database as a project declares them, and collects the definitions that this takes. */
final class PostgresTypes {
    private static final String TYPES = """
            SELECT t.oid, n.nspname AS schema, quote_ident(n.nspname) AS sql_schema,
              t.typname AS name, quote_ident(t.typname) AS sql_name, t.typtype AS kind, t.typbasetype AS base,
              format_type(t.typbasetype, t.typtypmod) AS base_text, CASE WHEN e.typarray = t.oid THEN e.oid END AS element,
              nullif(t.typcollation, (SELECT b.typcollation FROM pg_type b WHERE b.oid = t.typbasetype)) AS collation,
              t.oid IN (SELECT objid FROM pg_depend WHERE classid = 'pg_type'::regclass AND deptype = 'e') AS is_of_extension,
              (SELECT string_agg(quote_literal(l.enumlabel), ', ' ORDER BY l.enumsortorder) FROM pg_enum l WHERE l.enumtypid = t.oid) AS labels
            FROM pg_type t JOIN pg_namespace n ON n.oid = t.typnamespace LEFT JOIN pg_type e ON e.oid = t.typelem
            ORDER BY 2, 3""";

    private static final Set<String> UNCHANGED = Set.of(
            "bool", "int2", "int4", "int8", "float4", "float8", "text", "bytea", "date", "json", "jsonb", "uuid", "xml",
            "inet", "cidr", "money", "name");
    private static final Pattern MODIFIERS = Pattern.compile("\\((\\d+)(?:,(-?\\d+))?\\)");

    private final Map<String, String> schemas;
    private final PostgresCollations collations;
    private final Map<String, Row> byOid = new LinkedHashMap<>();
    private final Map<String, ForeignSchema.Type> definitions = new LinkedHashMap<>();

    /** @param schemas by their names in the database. All their enums, domains and collations are defined, since a query may name them */
    PostgresTypes(CatalogConnection connection, Map<String, String> schemas, PostgresCollations collations)
            throws SQLException {
        this.schemas = schemas;
        this.collations = collations;
        for (Row collation : collations.all()) {
            if (collation.text("oid").equals(PostgresCollations.DEFAULT_OID)
                    || schemas.containsKey(collation.text("schema"))) {
                var unused = defineCollation(collation);
            }
        }
        connection.rows(TYPES).forEach(type -> byOid.put(type.text("oid"), type));
        for (Row type : byOid.values()) {
            if (schemas.containsKey(type.text("schema"))
                    && "de".contains(type.text("kind"))
                    && !type.is("is_of_extension")) {
                var unused = define(type);
            }
        }
    }

    List<ForeignSchema.Type> definitions() {
        return List.copyOf(definitions.values());
    }

    /** @param text what {@code format_type} gives */
    String declared(String oid, String text) {
        Row type = requireNonNull(byOid.get(oid));
        String name = type.text("name");
        if (type.has("element")) {
            // The elements of a money[] keep their currency symbol.
            return text.equals("money[]")
                    ? "text[]"
                    : declared(type.text("element"), text.replaceFirst("\\[]$", "")) + "[]";
        } else if (!type.text("schema").equals("pg_catalog")) {
            return name.equals("citext") ? name : define(type);
        }
        Matcher modifiers = MODIFIERS.matcher(text);
        String written = modifiers.find() ? modifiers.group() : "";
        return switch (name) {
            case "varchar", "timestamp", "timestamptz" -> name + written;
            case "bpchar" -> written.isEmpty() ? name : "char" + written;
            case "time", "interval" -> name;
            case "char" -> "text";
            case "numeric" ->
                written.isEmpty()
                        ? name
                        : numeric(Integer.parseInt(modifiers.group(1)), Integer.parseInt(modifiers.group(2)));
            default -> UNCHANGED.contains(name) ? text : define(type);
        };
    }

    /** From version 15 on, a scale can be negative or exceed the precision. */
    private static String numeric(int precision, int scale) {
        return "numeric(" + Math.max(scale, precision - Math.min(0, scale)) + ", " + Math.max(0, scale) + ")";
    }

    /** @param oid that of the collation of a column or a domain; empty if it is that of its type */
    String collateClause(String oid) {
        return collations
                .find(oid)
                .map(collation -> " COLLATE " + defineCollation(collation))
                .orElse("");
    }

    private String defineCollation(Row collation) {
        String name = nameOf(collation);
        if (!PostgresCollations.isPredefined(collation)) {
            String statement = "CREATE COLLATION " + name + " " + PostgresCollations.options(collation);
            definitions.putIfAbsent("collation " + name, new ForeignSchema.Type(schemaOf(collation), statement));
        }
        return name;
    }

    /** The project's schema for a type or a collation. */
    private String schemaOf(Row object) {
        boolean isGlobal =
                object.text("schema").matches("pg_catalog|information_schema") || object.is("is_of_extension");
        return isGlobal ? SearchPath.PUBLIC : schemas.getOrDefault(object.text("schema"), object.text("schema"));
    }

    private String nameOf(Row object) {
        String schema = schemaOf(object);
        String prefix =
                schema.equals(object.text("schema")) ? object.text("sql_schema") : SqlDialect.POSTGRES.quoted(schema);
        return (schema.equals(SearchPath.PUBLIC) ? "" : prefix + ".") + object.text("sql_name");
    }

    private String define(Row type) {
        String name = nameOf(type);
        if (!definitions.containsKey(name)) {
            String statement = switch (type.text("kind")) {
                case "e" -> "CREATE TYPE " + name + " AS ENUM (" + type.text("labels") + ")";
                case "d" ->
                    "CREATE DOMAIN " + name + " AS " + declared(type.text("base"), type.text("base_text"))
                            + collateClause(type.text("collation"));
                default -> "CREATE TYPE " + name;
            };
            definitions.put(name, new ForeignSchema.Type(schemaOf(type), statement));
        }
        return name;
    }
}
