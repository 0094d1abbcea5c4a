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

/** The texts for the errors of the browser and of js-libp2p, by their names. */
const WORDS: [RegExp, string][] = [
  [/^QuotaExceeded/, "the storage quota of this site is exceeded"],
  [/^Timeout/, "the peer has not responded in time"],
  [/^(Stream|Muxer|Connection|UnexpectedEOF)/, "the peer has ended the request"],
  [/^UnsupportedProtocol/, "the peer does not support the request"],
];

/** Returns the text of a failure. */
export function messageOf(error: unknown): string {
  if (!(error instanceof Error)) {
    return "the connection has failed"; // WebSockets fail with an event
  }
  return WORDS.find(([name]) => name.test(error.name))?.[1] ?? (error.message || error.name);
}
