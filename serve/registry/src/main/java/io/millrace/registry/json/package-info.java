/** Schemas of JSON Schema, drafts 4 to 2020-12. */
@org.jspecify.annotations.NullMarked
package io.millrace.registry.json;
