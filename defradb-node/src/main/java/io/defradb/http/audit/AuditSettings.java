package io.defradb.http.audit;

import io.defradb.api.PublicApi;
import java.nio.file.Path;

/** The file of the audit log, and what it records. */
@PublicApi
public record AuditSettings(Path file, Level level) {
  /** The requests that are recorded besides rejected ones. Each level includes those before it. */
  public enum Level {
    /** Administration and changes of rights. */
    ADMIN,
    WRITE,
    READ
  }
}
