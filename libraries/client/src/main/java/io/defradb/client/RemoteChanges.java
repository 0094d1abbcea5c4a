package io.defradb.client;

import io.defradb.document.JsonText;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.objects.spi.ChangeReader;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Reads the change feed of a node by long polling, for a listener of a typed collection. */
final class RemoteChanges implements ChangeReader {
  private static final long WAIT_MILLIS_MAX = 25_000;

  private final RemoteDocuments node;
  private final String path;
  private String position = "&since=now";
  private @Nullable Thread waiting;
  private boolean isClosed;

  RemoteChanges(RemoteDocuments node, String collection, boolean isOfConflicts) {
    this.node = node;
    this.path =
        "/changes?detail=brief&collections="
            + collection
            + (isOfConflicts
                ? "&limit=32&origin=remote&fold=document&include=after,conflicts"
                : "&limit=1&kinds=document,schema,access");
    read("");
  }

  @Override
  public List<?> next() {
    try {
      long waitMillis = Math.min(WAIT_MILLIS_MAX, node.client().requestTimeout().toMillis() / 2);
      return setWaiting(Thread.currentThread())
          ? read("&feed=longpoll&timeout=" + waitMillis)
          : List.of();
    } finally {
      setWaiting(null);
    }
  }

  private List<?> read(String parameters) {
    if (JsonText.parse(node.call("GET", path + position + parameters, null))
            instanceof Map<?, ?> page
        && page.get("results") instanceof List<?> entries) {
      position =
          "&feedId="
              + page.get("feedId")
              + "&since="
              + page.get("lastSeq")
              + (page.get("lastTime") instanceof String time
                  ? "&sinceTime=" + DefraClient.encode(time)
                  : "");
      return entries;
    }
    throw new DefraException(ErrorCode.UNAVAILABLE, "the node's response is not a page of changes");
  }

  /** Records the thread that a close interrupts, and returns whether the reader is open. */
  private synchronized boolean setWaiting(@Nullable Thread thread) {
    waiting = thread;
    return !isClosed;
  }

  @Override
  public synchronized boolean isClosed() {
    return isClosed;
  }

  @Override
  public synchronized void close() {
    isClosed = true;
    node.client().readers().remove(this);
    if (waiting != null) {
      waiting.interrupt();
    }
  }
}
