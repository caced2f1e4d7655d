/** {@code millrace up}: keeps a pipeline running for every SQL file of a folder, whatever happens around them. */
@org.jspecify.annotations.NullMarked
package io.millrace.app.service;
