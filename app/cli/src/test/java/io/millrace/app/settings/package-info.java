/** Tests of settings. */
@org.jspecify.annotations.NullMarked
package io.millrace.app.settings;
