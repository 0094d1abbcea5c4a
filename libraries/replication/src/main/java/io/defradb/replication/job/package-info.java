/**
 * Decides when this node sends or requests something, and records the progress. A job uses
 * protocols and the gate, and runs as a task of the scheduler.
 */
@NullMarked
package io.defradb.replication.job;

import org.jspecify.annotations.NullMarked;
