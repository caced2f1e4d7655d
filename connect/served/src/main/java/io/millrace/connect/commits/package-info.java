/** The commit log of served tables on the embedded broker, and its export to their topics; see docs/design/commit-log.md. */
@org.jspecify.annotations.NullMarked
package io.millrace.connect.commits;
