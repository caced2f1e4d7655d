package io.millrace.registry.schema;

/**
 * Why data of one schema cannot be read with another.
 *
 * @param kind stays the same in later releases, for programs; where Confluent's registry has a word for it, it is that one
 * @param place the part of the reading schema that is at fault, as a path from its root
 * @param reason for people
 */
public record Incompatibility(String kind, String place, String reason) {
    @Override
    public String toString() {
        return kind + " at " + (place.isEmpty() ? "/" : place) + ": " + reason;
    }
}
