/** How a pipeline gets from one version to another without losing or repeating history. */
@org.jspecify.annotations.NullMarked
package io.millrace.server.change;
