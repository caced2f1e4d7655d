/** Regular expressions over UTF-8 bytes, with the results of {@code java.util.regex}. */
@org.jspecify.annotations.NullMarked
package io.millrace.expression.regexp;
