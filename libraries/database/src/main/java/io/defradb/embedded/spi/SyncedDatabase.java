package io.defradb.embedded.spi;

import io.defradb.db.Database;
import io.defradb.event.EventBus;
import io.defradb.identity.Identity;
import org.jspecify.annotations.Nullable;

/**
 * The parts of an embedded database that its sync uses.
 *
 * @param identity the identity that signs commits; {@code null} = none
 */
public record SyncedDatabase(Database database, EventBus events, @Nullable Identity identity) {}
