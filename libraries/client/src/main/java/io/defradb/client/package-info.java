/**
 * A typed client for a node's HTTP API, based on the JDK's HTTP client. The command line,
 * connectors and tests reach nodes only through this package. It must not depend on the node's
 * code; the format documents describe what it sends and reads.
 */
@NullMarked
package io.defradb.client;

import org.jspecify.annotations.NullMarked;
