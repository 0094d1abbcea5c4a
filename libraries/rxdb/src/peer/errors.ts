/** The application, the node or a document needs something that a browser peer lacks. */
export class UnsupportedError extends Error {
  constructor(feature: string, subject: string) {
    super(
      `${subject}: a browser peer does not support ${feature}; use the client mode, replicateDefraDB`,
    );
  }
}

/** A peer has sent blocks that cannot be merged, whenever they are sent. */
export class InvalidCommitError extends Error {}

/** Returns the text of a failure. Chromium's error for a full quota has no message. */
export function messageOf(error: unknown): string {
  if (!(error instanceof Error)) {
    return "the connection has failed"; // WebSockets fail with an event
  }
  return error.name === "QuotaExceededError"
    ? "the storage quota of this site is exceeded"
    : error.message || error.name;
}
