/**
 * Exchanges messages with peers: one package for each protocol, with its messages, server and
 * client. A protocol uses the gate, and must not depend on a job.
 */
@NullMarked
package io.defradb.replication.protocol;

import org.jspecify.annotations.NullMarked;
