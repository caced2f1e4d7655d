/** Tests of the tasks of a job. */
@org.jspecify.annotations.NullMarked
package io.millrace.engine.job;
