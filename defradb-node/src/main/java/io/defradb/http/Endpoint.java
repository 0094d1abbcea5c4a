package io.defradb.http;

/**
 * The handler of one operation of the node's HTTP API, that is, of one HTTP method on one path.
 * Safe for use by many threads.
 */
public interface Endpoint {
  /** Describes the operation; called once, when the server is assembled. */
  Operation operation();

  /**
   * Returns whether this is a probe of the node's state, which must respond even when all workers
   * are busy. A probe is short and ignores client transactions.
   */
  default boolean isProbe() {
    return false;
  }

  /**
   * Returns whether the endpoint processes the elements of the array {@code body} one by one, so
   * that it needs memory only for the largest.
   */
  default boolean takesElementsInTurn(byte[] body) {
    return false;
  }

  /**
   * Returns whether a request may be aborted in {@link HttpCall#query} and handled again from its
   * beginning. Such requests can start on an event loop that has no other client.
   */
  default boolean isRestartable() {
    return false;
  }

  /**
   * Returns whether every successful response is a stream. A caller who may open no further stream
   * is then rejected before the endpoint runs.
   */
  default boolean alwaysStreams() {
    return false;
  }

  /** Returns whether this is a file for browsers, to whose URL links may add any parameters. */
  default boolean isStaticFile() {
    return false;
  }

  /**
   * Handles one request. It may block on storage, but on nothing slower.
   *
   * @throws io.defradb.error.DefraException returned in the operation's {@link Operation.ErrorForm}
   */
  Response handle(HttpCall call);
}
