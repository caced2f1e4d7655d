/** Runs functions in Python: worker processes, and the exchange of columns with them as Arrow. */
@NullMarked
package io.millrace.python;

import org.jspecify.annotations.NullMarked;
