/** Plans a whole project without its brokers, databases and secrets, and collects all errors and warnings. */
@org.jspecify.annotations.NullMarked
package io.millrace.app.check;
