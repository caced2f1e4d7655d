/** Commands that talk to a running {@code millrace up}, and to the topics of its broker. */
@org.jspecify.annotations.NullMarked
package io.millrace.app.control;
