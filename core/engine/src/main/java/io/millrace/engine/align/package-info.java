/** Chooses where the pipelines of a project end their epochs, so that tables which stem from the same sources agree. */
@org.jspecify.annotations.NullMarked
package io.millrace.engine.align;
