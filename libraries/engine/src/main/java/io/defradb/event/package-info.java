/**
 * An in-process event bus that wakes the readers of the node's change log. It only announces that
 * the log has advanced; readers take the data from the log.
 */
@NullMarked
package io.defradb.event;

import org.jspecify.annotations.NullMarked;
