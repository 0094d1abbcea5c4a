/**
 * Configures DefraDB in Spring Boot applications. The entry point is {@link
 * io.defradb.spring.DefraAutoConfiguration}.
 */
@NullMarked
package io.defradb.spring;

import org.jspecify.annotations.NullMarked;
