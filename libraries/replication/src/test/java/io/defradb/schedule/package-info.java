@NullMarked
package io.defradb.schedule;

import org.jspecify.annotations.NullMarked;
