/** What all parts of a server share: the project, its folder, its plans and the graph of its pipelines. */
@org.jspecify.annotations.NullMarked
package io.millrace.server.project;
