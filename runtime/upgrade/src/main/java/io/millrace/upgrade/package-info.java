/** The migrations that bring what earlier releases have stored to the current format. No other module imports this one. */
@org.jspecify.annotations.NullMarked
package io.millrace.upgrade;
