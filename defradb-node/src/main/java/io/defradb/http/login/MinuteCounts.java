package io.defradb.http.login;

import io.defradb.cache.LruMap;
import java.net.InetAddress;
import java.time.Duration;
import java.time.InstantSource;
import java.util.HexFormat;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Counts events by key, each for one minute from its first event. Safe for use by many threads. */
public final class MinuteCounts {
  private static final Duration WINDOW = Duration.ofMinutes(1);
  private static final int KEYS_MAX = 10_000;
  private static final int IPV6_NETWORK_BYTES = 8;

  private final InstantSource clock;
  private final Map<String, Window> windows = new LruMap<>(KEYS_MAX);

  private record Window(long startMillis, int count) {}

  public MinuteCounts(InstantSource clock) {
    this.clock = clock;
  }

  /** Returns the key of an address. One IPv6 client can use all addresses of its network. */
  public static String keyOf(InetAddress address) {
    byte[] bytes = address.getAddress();
    return HexFormat.of().formatHex(bytes, 0, Math.min(bytes.length, IPV6_NETWORK_BYTES));
  }

  /** Counts an event, and returns the new count. */
  public synchronized int add(String key) {
    Window current = current(key);
    var next =
        current == null
            ? new Window(clock.millis(), 1)
            : new Window(current.startMillis, current.count + 1);
    windows.put(key, next);
    return next.count;
  }

  private @Nullable Window current(String key) {
    Window window = windows.get(key);
    return window != null && Math.abs(clock.millis() - window.startMillis) < WINDOW.toMillis()
        ? window
        : null;
  }
}
