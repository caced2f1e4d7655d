/** Types, sealed columns, batches, row views, clock, limits and error codes. */
@org.jspecify.annotations.NullMarked
@io.millrace.base.PublicApi
package io.millrace.data;
