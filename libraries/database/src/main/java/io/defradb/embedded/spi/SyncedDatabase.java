package io.defradb.embedded.spi;

import io.defradb.db.Database;
import io.defradb.db.erasure.Erasures;
import io.defradb.db.retention.Retention;
import io.defradb.event.EventBus;
import io.defradb.identity.Identity;
import io.defradb.logging.TaskFailures;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/**
 * The parts of an embedded database that its sync uses.
 *
 * @param identity the identity that signs commits; {@code null} = none
 * @param directory {@code null} = the database is in memory
 * @param taskFailures the failures of the database's background tasks
 */
public record SyncedDatabase(
    Database database,
    EventBus events,
    @Nullable Identity identity,
    @Nullable Path directory,
    Retention retention,
    Erasures erasures,
    TaskFailures taskFailures) {}
