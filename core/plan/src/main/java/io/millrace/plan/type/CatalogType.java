package io.millrace.plan.type;

import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;
import org.apache.flink.table.types.logical.LogicalType;

/**
 * A type that only PostgreSQL's catalog has, and so only a client's query. Operators treat it as the number or the text that holds it.
 */
public enum CatalogType {
    OID(Kind.INT8),
    /** Object ids that are read and shown as names. */
    REGCLASS(Kind.INT8),
    REGTYPE(Kind.INT8),
    REGNAMESPACE(Kind.INT8),
    REGPROC(Kind.INT8),
    /** {@code "char"}: at most one ASCII character. */
    CHAR(Kind.TEXT),
    /** An array that counts from 0, and is written with spaces. Its elements carry the name. */
    INT2VECTOR(Kind.INT2);

    final Kind kind;

    CatalogType(Kind kind) {
        this.kind = kind;
    }

    public static Optional<CatalogType> named(String name) {
        String own = name.equals("regprocedure") ? "regproc" : name;
        return Stream.of(values()).filter(each -> each.code().equals(own)).findFirst();
    }

    /** That of a type, or of an array's elements. */
    public static Optional<CatalogType> of(Type type) {
        return type.scalar().logical() instanceof NamedType named ? named(named.name()) : Optional.empty();
    }

    public Type type() {
        LogicalType logical = new NamedType("pg_catalog", code(), Type.of(kind).logical());
        return this == INT2VECTOR ? new Type(kind, logical).array() : new Type(kind, logical);
    }

    public String code() {
        return name().toLowerCase(Locale.ROOT);
    }

    public boolean isShownAsName() {
        return kind == Kind.INT8 && this != OID;
    }
}
