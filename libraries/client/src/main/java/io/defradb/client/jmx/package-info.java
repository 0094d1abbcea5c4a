/**
 * Registers JMX MBeans, and unregisters them when the component that they monitor stops. Depends on
 * no other package of the product.
 */
@NullMarked
package io.defradb.client.jmx;

import org.jspecify.annotations.NullMarked;
