package io.millrace.conformance.database;

/**
 * A column of a table or query.
 *
 * @param name as queries write it, with the alias of its table where it has one
 * @param type as SQL writes it, without nullability: {@code DECIMAL(10, 2)}
 * @param isNullable whether it can be null
 */
record Field(String name, String type, boolean isNullable) {
    static final String INT = "INT";
    static final String BIGINT = "BIGINT";
    static final String DOUBLE = "DOUBLE";
    static final String DECIMAL = "DECIMAL(10, 2)";
    static final String MONEY = "DECIMAL(15, 2)";
    static final String DATE = "DATE";
    static final String STRING = "STRING";
    static final String BOOLEAN = "BOOLEAN";
    static final String TIMESTAMP = "TIMESTAMP(3)";

    boolean isNumeric() {
        return type.equals(INT) || type.equals(BIGINT) || type.equals(DOUBLE) || type.equals(DECIMAL);
    }

    Field named(String other) {
        return new Field(other, type, isNullable);
    }

    Field nullable() {
        return new Field(name, type, true);
    }
}
