/** Puts the nodes of a stored plan into a fresh one where they give the same rows, so that their state survives a change of the planner. */
@NullMarked
package io.millrace.app.graft;

import org.jspecify.annotations.NullMarked;
