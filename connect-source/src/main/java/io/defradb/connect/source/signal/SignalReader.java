package io.defradb.connect.source.signal;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import org.apache.kafka.common.errors.InterruptException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Polls the configured channels for operator commands (signals) on a background thread, so that the
 * Kafka source task never blocks on them. Must be closed.
 */
public final class SignalReader implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(SignalReader.class);
  private static final int WAITING_MAX = 100;
  private static final Duration STOP_WAIT = Duration.ofSeconds(5);
  private static final Duration OPENING_PAUSE = Duration.ofSeconds(30);

  private final SignalSettings settings;
  private final String reader;
  private final BlockingQueue<Signal> waiting = new ArrayBlockingQueue<>(WAITING_MAX);
  private final Thread thread;
  private volatile boolean isAllDone;
  private long failures;

  /**
   * @param reader name of the task that stays the same across restarts
   */
  public SignalReader(SignalSettings settings, String reader) {
    this.settings = settings;
    this.reader = reader;
    this.thread = new Thread(this::run, "defradb-signal-" + reader);
    thread.setDaemon(true);
    if (!settings.channels().isEmpty()) {
      thread.start();
    }
  }

  /** Returns the signals received since the last call. */
  public List<Signal> take() {
    List<Signal> signals = new ArrayList<>();
    waiting.drainTo(signals);
    return signals;
  }

  /** Confirms that all returned signals were executed. */
  public void acknowledge() {
    isAllDone = true;
  }

  private void run() {
    List<SignalChannel> channels = channels();
    try {
      while (true) {
        for (SignalChannel channel : channels) {
          tryListening(channel);
        }
        Thread.sleep(settings.every().toMillis());
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    } finally {
      close(channels);
    }
  }

  /**
   * Closes the channels. The interrupt flag is cleared first, because an interrupted thread cannot
   * close them properly.
   */
  private static void close(List<SignalChannel> channels) {
    boolean isInterrupted = Thread.interrupted();
    for (SignalChannel channel : channels) {
      try {
        channel.close();
      } catch (RuntimeException e) {
        LOG.warn("Closing a channel of signals failed: {}", e.getMessage());
      }
    }
    if (isInterrupted) {
      Thread.currentThread().interrupt();
    }
  }

  /**
   * Creates the channels. Kafka's is the last one, so that the others need not wait for its broker.
   */
  private List<SignalChannel> channels() {
    List<SignalChannel> channels = new ArrayList<>();
    if (settings.channels().contains("file")) {
      channels.add(new FileChannel(settings.file()));
    }
    if (settings.channels().contains("jmx")) {
      channels.add(new LazyChannel(() -> new JmxChannel(settings.prefix(), reader), OPENING_PAUSE));
    }
    if (settings.channels().contains("kafka")) {
      channels.add(new LazyChannel(() -> new KafkaChannel(settings, reader), OPENING_PAUSE));
    }
    return channels;
  }

  /** Reads one channel. Its failure does not affect the others. */
  private void tryListening(SignalChannel channel) throws InterruptedException {
    try {
      listen(channel);
    } catch (InterruptException e) {
      throw new InterruptedException();
    } catch (RuntimeException e) {
      if (Long.bitCount(++failures) == 1) { // increasingly rarely
        LOG.warn("Cannot read signals, retrying (failure {})", failures, e);
      }
    }
  }

  private void listen(SignalChannel channel) throws InterruptedException {
    List<String> texts = channel.poll();
    if (!texts.isEmpty()) {
      isAllDone = false;
    } else if (isAllDone && waiting.isEmpty()) {
      channel.acknowledge();
    }
    for (String text : texts) {
      var signal = Signal.parse(text);
      if (signal.isPresent()) {
        waiting.put(signal.get());
      }
    }
  }

  @Override
  public void close() {
    thread.interrupt();
    try {
      thread.join(STOP_WAIT.toMillis());
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
