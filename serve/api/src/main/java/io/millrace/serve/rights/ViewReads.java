package io.millrace.serve.rights;

import java.util.Map;
import java.util.Set;

/**
 * Through which plain views a statement reaches its tables.
 *
 * @param named the relations that it names itself
 * @param inputs for each view at any depth, the relations that this one names
 */
public record ViewReads(Set<String> named, Map<String, Set<String>> inputs) {}
