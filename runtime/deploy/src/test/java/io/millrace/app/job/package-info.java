@org.jspecify.annotations.NullMarked
package io.millrace.app.job;
