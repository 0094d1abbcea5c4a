/**
 * The command line that runs the Kafka Streams example applications, with one subcommand for each.
 */
@NullMarked
package io.defradb.streams;

import org.jspecify.annotations.NullMarked;
