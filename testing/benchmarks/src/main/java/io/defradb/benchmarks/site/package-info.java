/** Compares ways to carry the MQTT messages of a site to a data center. */
@NullMarked
package io.defradb.benchmarks.site;

import org.jspecify.annotations.NullMarked;
