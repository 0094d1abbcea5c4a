/**
 * The JMX object names of the Kafka source connector's MBeans. The package depends on no other
 * package of the source.
 */
@NullMarked
package io.defradb.connect.source.jmx;

import org.jspecify.annotations.NullMarked;
