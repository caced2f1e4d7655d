/** Tests of what keeps pipelines running. */
@org.jspecify.annotations.NullMarked
package io.millrace.app.service;
