/** Tests what whole peers do together, on a simulated network and clock. */
@NullMarked
package io.defradb.replication.scenario;

import org.jspecify.annotations.NullMarked;
