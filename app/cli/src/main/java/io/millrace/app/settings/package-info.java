/** The options of {@code millrace up} from a file and from the environment. */
@org.jspecify.annotations.NullMarked
package io.millrace.app.settings;
