const TIME =
  /^(\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d)(?:[.,](\d{1,9})0*)?(Z|[+-](?:[01]\d|2[0-3]):[0-5]\d)$/;

/** Returns a time as a node stores it; undefined if it is invalid. */
export function canonicalTime(text: string): string | undefined {
  const [, seconds = "", fraction = "", offset = ""] = TIME.exec(text) ?? [];
  const isOnCalendar = new Date(`${seconds}Z`).toJSON()?.startsWith(seconds);
  const digits = fraction.replace(/0+$/, "");
  return seconds && isOnCalendar
    ? seconds + (digits && `.${digits}`) + (offset.endsWith("00:00") ? "Z" : offset)
    : undefined;
}

/**
 * Returns a time as the application gets it; undefined if it is invalid. RxDB compares times as text,
 * so they need the three digits that `toISOString` writes.
 */
export function shownTime(text: string): string | undefined {
  return canonicalTime(text)?.replace(
    /(?<=T\d\d:\d\d:\d\d)(?:\.(\d+))?/,
    (_, digits = "") => `.${digits.padEnd(3, "0")}`,
  );
}
