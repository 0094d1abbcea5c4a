package io.defradb.simulation.worker;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.time.ZoneOffset;
import java.util.Collection;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletionService;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.Semaphore;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.admin.Admin;
import org.jspecify.annotations.Nullable;

/**
 * Replaces the methods of the JDK and of Kafka whose results a seed would not determine. Only the
 * classes of the {@link PluginLoader} call it. One run uses it at a time.
 */
public final class Platform {
  private static final Path WORKER_FILE = Path.of("worker.properties");

  private static volatile @Nullable Machine current;

  /** Names the class of the replaced method. Its receiver, if any, is the first parameter. */
  @Retention(RetentionPolicy.RUNTIME)
  @interface Replaces {
    Class<?> value();
  }

  private Platform() {}

  static void use(@Nullable Machine machine) {
    current = machine;
  }

  static Machine machine() {
    return Objects.requireNonNull(current, "no run has begun");
  }

  @Replaces(System.class)
  public static long nanoTime() {
    return machine().now().toNanos();
  }

  @Replaces(System.class)
  public static long currentTimeMillis() {
    return machine().instant().toEpochMilli();
  }

  /** Lets the connectors find the worker's file on the command line. */
  @Replaces(System.class)
  public static String getProperty(String key, String fallback) {
    return key.equals("sun.java.command")
        ? "cli.ConnectDistributed " + WORKER_FILE
        : System.getProperty(key, fallback);
  }

  @Replaces(Files.class)
  public static InputStream newInputStream(Path file, OpenOption... options) throws IOException {
    return file.equals(WORKER_FILE)
        ? new ByteArrayInputStream(machine().workerSettings.getBytes(StandardCharsets.UTF_8))
        : Files.newInputStream(file, options);
  }

  @Replaces(Clock.class)
  public static Clock systemUTC() {
    return machine().withZone(ZoneOffset.UTC);
  }

  @Replaces(Thread.class)
  public static void sleep(long millis) throws InterruptedException {
    machine().await(Duration.ofMillis(millis), () -> false);
  }

  @Replaces(Object.class)
  public static void wait(Object monitor, long millis, int nanos) throws InterruptedException {
    machine().await(Duration.ofMillis(millis).plusNanos(nanos), () -> false);
  }

  @Replaces(Semaphore.class)
  public static void acquire(Semaphore semaphore, int permits) throws InterruptedException {
    while (!semaphore.tryAcquire(permits)) {
      machine().await(Duration.ofHours(1), () -> semaphore.availablePermits() >= permits);
    }
  }

  @Replaces(Thread.class)
  public static void start(Thread thread) {
    machine().threads.start(thread);
  }

  @Replaces(Thread.class)
  public static void interrupt(Thread thread) {
    machine().threads.interrupt(thread);
  }

  @Replaces(Thread.class)
  public static void join(Thread thread, long millis) {
    machine().threads.runIfReady(thread);
  }

  /** Returns a pool that runs each task at once. */
  @Replaces(Executors.class)
  public static ExecutorService newFixedThreadPool(int size, ThreadFactory threads) {
    return new ThreadPoolExecutor(0, 1, 0, TimeUnit.SECONDS, new SynchronousQueue<>()) {
      @Override
      public void execute(Runnable task) {
        task.run();
      }
    };
  }

  @Replaces(CompletionService.class)
  public static @Nullable Future<?> poll(CompletionService<?> tasks, long timeout, TimeUnit unit) {
    return tasks.poll();
  }

  /** Returns no client, because {@link #send} needs none. */
  @Replaces(HttpClient.Builder.class)
  public static @Nullable HttpClient build(HttpClient.Builder builder) {
    return null;
  }

  @Replaces(HttpClient.class)
  public static HttpResponse<InputStream> send(
      @Nullable HttpClient client, HttpRequest request, HttpResponse.BodyHandler<InputStream> body)
      throws IOException, InterruptedException {
    return machine().hub.send(request);
  }

  @Replaces(Admin.class)
  public static Admin create(Map<String, Object> settings) {
    return machine().broker.admin();
  }

  /** Keeps the order of the entries, which the JDK varies from process to process. */
  @Replaces(Map.class)
  public static <K, V> Map<K, V> copyOf(Map<K, V> map) {
    return Collections.unmodifiableMap(new LinkedHashMap<>(map));
  }

  @Replaces(Set.class)
  public static <E> Set<E> copyOf(Collection<E> items) {
    return Collections.unmodifiableSet(new LinkedHashSet<>(items));
  }
}
