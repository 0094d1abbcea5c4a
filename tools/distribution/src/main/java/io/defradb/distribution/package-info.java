/**
 * Builds the self-contained DefraDB release packages, which run without an installed Java. {@link
 * io.defradb.distribution.PackageCommand} is the entry point; the module's {@code pom.xml} packs
 * what it makes as archives and as packages for Linux distributions.
 */
@NullMarked
package io.defradb.distribution;

import org.jspecify.annotations.NullMarked;
