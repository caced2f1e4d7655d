/** Tests of what is fetched when somebody needs it. */
@org.jspecify.annotations.NullMarked
package io.millrace.app.install;
