package io.defradb.replication.job.announce;

import io.defradb.replication.protocol.push.PushLog;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Throttles the gossip announcements of frequently changed documents, because the Go node traverses
 * a document's whole commit history at each announcement. If several commits are announced at once,
 * they traverse them in parallel and give up most. Therefore further commits are held back while a
 * peer may still be busy, and only the newest one is announced then. Not thread-safe.
 */
final class AnnouncementThrottle {
  private static final int DOCUMENTS_MAX = 4096;
  private static final Duration LONGEST = Duration.ofSeconds(15);

  /** Half the square of the height is traversed, at about 50 µs for each commit. */
  private static final long NANOS_A_SQUARE = 25_000;

  private static final Duration SHORTEST = Duration.ofMillis(10);

  private final Map<String, Pause> pauses = new LinkedHashMap<>();

  /**
   * The pause after an announcement.
   *
   * @param until end of the pause
   * @param heldBack the commit to announce then
   */
  private record Pause(long until, @Nullable PushLog heldBack) {}

  /**
   * Returns whether to announce a commit now. Otherwise it is held back, replacing an earlier one.
   */
  boolean mayAnnounce(PushLog log, long now) {
    Pause pause = pauses.get(log.chain());
    if (pause != null && pause.until - now > 0) {
      pauses.put(log.chain(), new Pause(pause.until, log));
      return false;
    }
    startPause(log, now);
    return true;
  }

  /** Removes and returns the commits whose pause has ended, to be announced now. */
  List<PushLog> takeDue(long now) {
    List<PushLog> due =
        pauses.values().stream()
            .filter(pause -> pause.until - now <= 0)
            .flatMap(pause -> Stream.ofNullable(pause.heldBack))
            .toList();
    removeEnded(now);
    due.forEach(log -> startPause(log, now));
    return due;
  }

  /** Returns the time until a commit is due, or {@code null} if none is held back. */
  @Nullable Duration delay(long now) {
    long nanos = Long.MAX_VALUE;
    for (Pause pause : pauses.values()) {
      if (pause.heldBack != null) {
        nanos = Math.min(nanos, Math.max(0, pause.until - now));
      }
    }
    return nanos == Long.MAX_VALUE ? null : Duration.ofNanos(nanos);
  }

  private void removeEnded(long now) {
    pauses.values().removeIf(pause -> pause.until - now <= 0);
  }

  private void startPause(PushLog log, long now) {
    if (pauses.size() >= DOCUMENTS_MAX) {
      removeEnded(now);
    }
    long height = log.height();
    long nanos = Math.min(LONGEST.toNanos(), height * height * NANOS_A_SQUARE);
    if (nanos < SHORTEST.toNanos() || pauses.size() >= DOCUMENTS_MAX) {
      pauses.remove(log.chain());
    } else {
      pauses.put(log.chain(), new Pause(now + nanos, null));
    }
  }
}
