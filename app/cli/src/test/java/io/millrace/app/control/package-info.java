/** Tests of the commands that talk to what runs. */
@org.jspecify.annotations.NullMarked
package io.millrace.app.control;
