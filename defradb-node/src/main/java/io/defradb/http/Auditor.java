package io.defradb.http;

import io.defradb.error.DefraException;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Records who has sent which HTTP request. Safe for use by many threads. */
@FunctionalInterface
public interface Auditor {
  /** Records nothing. */
  Auditor NONE = request -> Entry.NONE;

  /** Begins the entry of a request. */
  Entry begin(RequestSummary request);

  /** Returns false while requests are rejected because they cannot be recorded. */
  default boolean isWritable() {
    return true;
  }

  /** The record of one request. For one thread at a time. */
  interface Entry {
    Entry NONE = new Entry() {};

    /** Notes the caller, and returns it with rights that report their use to this entry. */
    default Credentials identify(Credentials caller) {
      return caller;
    }

    /** Notes the ID of the API key that the caller has sent; {@code null} = none. */
    default void noteKey(@Nullable String id) {}

    /** Notes what an administrative request concerns. */
    default void noteArguments(Map<String, List<String>> query, byte[] body) {}

    /** Notes that the credentials were wrong or not checked. */
    default void noteFailedLogin(String reason) {}

    /** Notes that the caller lacks a permission. */
    default void noteDenial() {}

    /**
     * Notes a request that is about to run.
     *
     * @throws DefraException BUSY if it could not be recorded
     */
    default void admit(HttpCall.Request request) {}

    /** Writes the entry, before the response is sent. */
    default void end(Response response) {}
  }
}
