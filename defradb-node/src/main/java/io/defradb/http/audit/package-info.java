/**
 * The audit log: who has sent which request, when and from where. {@link
 * io.defradb.http.audit.AuditLog} is the entry point.
 */
@NullMarked
package io.defradb.http.audit;

import org.jspecify.annotations.NullMarked;
