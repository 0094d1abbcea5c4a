@NullMarked
package io.defradb.embedded;

import org.jspecify.annotations.NullMarked;
