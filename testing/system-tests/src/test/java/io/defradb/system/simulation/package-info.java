/**
 * Runs the real tasks of both connectors with a real node in one process, with faults chosen by a
 * seed: lost, late or duplicated requests and responses, a node that restarts or is full, killed
 * and moved tasks, repeated deliveries, invalid records, changing schemas. At the end all documents
 * and events are checked.
 */
@NullMarked
package io.defradb.system.simulation;

import org.jspecify.annotations.NullMarked;
