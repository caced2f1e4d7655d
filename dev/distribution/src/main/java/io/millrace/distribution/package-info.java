/** What {@code ./mvnw package} makes for people who install Millrace. Nothing of it is in the program. */
@org.jspecify.annotations.NullMarked
package io.millrace.distribution;
