/** Reads the responses to peers through their views, so that servers get only checked data. */
@NullMarked
package io.defradb.replication.gate.reader;

import org.jspecify.annotations.NullMarked;
