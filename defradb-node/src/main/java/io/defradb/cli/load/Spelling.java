package io.defradb.cli.load;

import io.defradb.text.DateStyle;
import java.time.ZoneId;
import org.jspecify.annotations.Nullable;

/**
 * The flags that say how a file writes numbers and dates. What is {@code null} is not given.
 *
 * @param firstYear the first of the hundred years that a year of two digits can mean
 * @param zone applies to dates without an offset
 * @param readsCodes whether a field for numbers takes cells such as 007
 */
public record Spelling(
    @Nullable Character decimalMark,
    @Nullable DateStyle dates,
    @Nullable Integer firstYear,
    @Nullable ZoneId zone,
    boolean readsCodes) {}
