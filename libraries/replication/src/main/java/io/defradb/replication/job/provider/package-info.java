/**
 * Content routing through the DHT: a node announces the newest commits of recently changed
 * documents, and finds nodes that have what its connected peers lack.
 */
@NullMarked
package io.defradb.replication.job.provider;

import org.jspecify.annotations.NullMarked;
