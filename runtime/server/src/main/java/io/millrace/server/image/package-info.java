/** What readers need to know about a project besides its rows, and how the leader publishes it; see docs/design/replicas.md. */
@org.jspecify.annotations.NullMarked
package io.millrace.server.image;
