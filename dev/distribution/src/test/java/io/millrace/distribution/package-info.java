/** Tests of what packages are made of. */
@org.jspecify.annotations.NullMarked
package io.millrace.distribution;
