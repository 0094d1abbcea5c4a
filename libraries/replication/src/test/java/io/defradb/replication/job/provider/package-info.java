/** Tests of providers of commits. */
@NullMarked
package io.defradb.replication.job.provider;

import org.jspecify.annotations.NullMarked;
