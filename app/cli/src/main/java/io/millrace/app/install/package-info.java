/** Libraries that packages have not, fetched when somebody needs them. */
@org.jspecify.annotations.NullMarked
package io.millrace.app.install;
