/** Tests of the decisions about alerts, under a clock of their own. */
@org.jspecify.annotations.NullMarked
package io.millrace.serve.alert;
