package io.defradb.replication.service;

import io.defradb.db.Database;
import io.defradb.db.erasure.Erasures;
import io.defradb.db.retention.Retention;
import io.defradb.event.EventBus;

/**
 * The parts of a database that replication serves to peers.
 *
 * @param feedId changes with a restore; empty for an embedded database, which cannot be a hub
 */
public record ServedDatabase(
    Database database, EventBus events, Retention retention, Erasures erasures, String feedId) {}
