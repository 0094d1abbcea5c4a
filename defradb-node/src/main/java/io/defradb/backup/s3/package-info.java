/** Stores backups in Amazon S3 or a compatible service. Only this package knows its client. */
@NullMarked
package io.defradb.backup.s3;

import org.jspecify.annotations.NullMarked;
