/** Tests of providers of commits. */
@NullMarked
package io.defradb.replication.provider;

import org.jspecify.annotations.NullMarked;
