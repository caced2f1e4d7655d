/** The durable catalog of a project: its image, the records that change it, and the controller that carries changes out. It does no I/O itself. */
@org.jspecify.annotations.NullMarked
package io.millrace.server.catalog;
