package io.defradb.text;

import java.util.Locale;

/** The meanings of a date that consists of numbers only: the values of {@code --dates}. */
public enum DateStyle {
  /** The day comes first: {@code 31/01/2024}. */
  DMY,
  /** The month comes first: {@code 01/31/2024}. */
  MDY,
  /** The year comes first, also if it has two digits: {@code 24/01/31}. */
  YMD,
  /** Days since the end of 1899, as spreadsheets count them. */
  EXCEL,
  /** Seconds since 1970. */
  UNIX,
  /** Milliseconds since 1970. */
  UNIX_MS;

  /** Returns whether a date is a single number. */
  public boolean isCount() {
    return this == EXCEL || this == UNIX || this == UNIX_MS;
  }

  /** Returns the value of the flag. */
  public String word() {
    return name().toLowerCase(Locale.ROOT).replace('_', '-');
  }
}
