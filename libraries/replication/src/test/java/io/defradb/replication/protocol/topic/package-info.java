/** Tests of topics. */
@NullMarked
package io.defradb.replication.protocol.topic;

import org.jspecify.annotations.NullMarked;
