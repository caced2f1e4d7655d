/**
 * One leader for a project on an external broker. As in Kafka Connect, a group detects failures and a transactional id decides who may write: the
 * leader is the last process that has fenced that id. A wrong suspicion therefore costs a failover, but never gives two leaders.
 */
@org.jspecify.annotations.NullMarked
package io.millrace.server.leader;
