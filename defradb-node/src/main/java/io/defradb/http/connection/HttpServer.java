package io.defradb.http.connection;

import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.heap.HeapBudget;
import io.defradb.http.HttpApi;
import io.defradb.http.HttpSettings;
import io.defradb.http.browser.AllowedHosts;
import io.defradb.http.browser.BrowserRequestPolicy;
import io.defradb.http.browser.CorsPolicy;
import io.defradb.http.dispatch.ApiDeployment;
import io.defradb.http.dispatch.HttpStats;
import io.defradb.http.dispatch.RequestLog;
import io.defradb.http.dispatch.ServerContext;
import io.defradb.http.scheduling.EventLoops;
import io.defradb.http.scheduling.LongQueryScheduler;
import io.defradb.http.scheduling.WorkerPool;
import io.defradb.http.scheduling.Workers;
import io.defradb.http.tls.TlsContext;
import io.defradb.libp2p.transport.websocket.UpgradedConnection;
import io.defradb.logging.TaskFailures;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoop;
import io.netty.channel.MaxMessagesRecvByteBufAllocator;
import io.netty.channel.WriteBufferWaterMark;
import io.netty.channel.group.ChannelGroup;
import io.netty.channel.group.DefaultChannelGroup;
import io.netty.channel.socket.SocketChannel;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.handler.codec.http.HttpDecoderConfig;
import io.netty.handler.codec.http.HttpServerCodec;
import io.netty.util.concurrent.GlobalEventExecutor;
import java.net.BindException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The node's Netty-based HTTP and HTTPS server, which accepts connections and dispatches requests
 * to the API's endpoints. Event loops transfer bytes, a bounded pool of workers runs the endpoints;
 * {@link EventLoops} describes the exception. {@link #replaceApi} replaces the endpoints without
 * closing connections.
 */
@SuppressWarnings("FutureReturnValueIgnored") // a failed write closes the channel, seen there
public final class HttpServer implements AutoCloseable {
  private static final int START_LINE_BYTES_MAX = 1024 * 1024;
  private static final int HEADERS_BYTES_MAX = 1024 * 1024;
  private static final int WRITE_LOW_BYTES = 128 * 1024;
  private static final int WRITE_HIGH_BYTES = 512 * 1024;
  private static final long SWEEP_SECONDS = 30;
  private static final long GRACE_SECONDS = 5;
  private static final int PROBE_WORKERS = 2;
  private static final int PROBES_WAITING_MAX = 64;

  /**
   * The reads, of up to 64 KiB each, after which an event loop turns to its other connections. With
   * Netty's 16, a health check waits for a megabyte of each large body that is arriving.
   */
  private static final int READS_PER_TURN = 2;

  /** The longest time that a large request waits for its memory. */
  private static final Duration MEMORY_WAIT_MAX = Duration.ofSeconds(20);

  private static final Duration MEMORY_CHECK = Duration.ofSeconds(5);

  private final HttpSettings settings;
  private final ConnectionLimit limit;
  private final @Nullable TlsContext tls;
  private final EventLoops loops;
  private final ExecutorService workers;
  private final ExecutorService probeWorkers;
  private final ChannelGroup connections =
      new DefaultChannelGroup(GlobalEventExecutor.INSTANCE, true);
  private final ServerContext context;
  private volatile @Nullable ApiDeployment apiDeployment;
  private volatile @Nullable Consumer<UpgradedConnection> peers;
  private @Nullable Channel listener;

  /**
   * Creates a server. {@link #bind} takes the address, {@link #serve} starts serving requests.
   *
   * @param threads creates the threads of event loops and workers
   * @param memory budget shared by all requests
   * @throws DefraException INVALID_CONFIG if TLS files are missing or unusable
   */
  public HttpServer(
      HttpSettings settings, ThreadFactory threads, HttpStats stats, HeapBudget memory) {
    this.settings = settings;
    this.limit = new ConnectionLimit(settings.connectionsMax(), stats);
    this.tls = settings.tls() == null ? null : new TlsContext(settings.tls());
    int cores = Runtime.getRuntime().availableProcessors();
    this.loops = new EventLoops(cores, threads);
    EventLoop timers = loops.acceptor();
    boolean canGrow = settings.longQueriesMax() > 0;
    var pool =
        new WorkerPool(
            settings.workers(),
            settings.waitingMax(),
            canGrow,
            threads,
            timers,
            stats.taskFailures());
    this.workers = pool.executor();
    this.probeWorkers =
        new WorkerPool(
                PROBE_WORKERS, PROBES_WAITING_MAX, false, threads, timers, stats.taskFailures())
            .executor();
    var cors = new CorsPolicy(settings.allowedOrigins());
    this.context =
        new ServerContext(
            settings,
            this::served,
            loops,
            workers,
            probeWorkers,
            new LongQueryScheduler(
                cores, settings.longQueriesMax(), stats.longQueryGauge(), pool, System::nanoTime),
            cors,
            new BrowserRequestPolicy(
                cors, new AllowedHosts(ownNames(settings), this::certifiedNames)),
            stats,
            new RequestLog(stats),
            memory,
            new AtomicLong(),
            () -> peers);
  }

  private static List<String> ownNames(HttpSettings settings) {
    var names = new ArrayList<>(settings.allowedHosts());
    if (!settings.host().isEmpty()) {
      names.add(settings.host());
    }
    return names;
  }

  private List<String> certifiedNames() {
    return tls == null ? List.of() : tls.names();
  }

  /**
   * Binds the address. Clients that connect wait until {@link #serve}, so that the endpoints can be
   * created meanwhile.
   *
   * @throws DefraException ADDRESS_IN_USE, INVALID_CONFIG
   */
  public void bind() {
    var bootstrap =
        new ServerBootstrap()
            .group(loops.acceptor(), loops)
            .channel(NioServerSocketChannel.class)
            .option(ChannelOption.SO_BACKLOG, 1024)
            .option(ChannelOption.SO_REUSEADDR, true)
            .option(ChannelOption.AUTO_READ, false)
            .childOption(ChannelOption.TCP_NODELAY, true)
            .childOption(ChannelOption.ALLOW_HALF_CLOSURE, true)
            .childOption(
                ChannelOption.WRITE_BUFFER_WATER_MARK,
                new WriteBufferWaterMark(WRITE_LOW_BYTES, WRITE_HIGH_BYTES))
            .handler(limit)
            .childHandler(new Initializer());
    var address =
        settings.host().isEmpty()
            ? new InetSocketAddress(settings.port())
            : new InetSocketAddress(settings.host(), settings.port());
    String name = settings.host() + ":" + settings.port();
    if (address.isUnresolved()) {
      throw new DefraException(
          ErrorCode.INVALID_CONFIG, "listen tcp: lookup " + settings.host() + ": no such host");
    }
    var bound = bootstrap.bind(address).awaitUninterruptibly();
    if (!bound.isSuccess()) {
      close();
      if (bound.cause() instanceof BindException) {
        throw new DefraException(
            ErrorCode.ADDRESS_IN_USE, "listen tcp " + name + ": bind: " + reason(bound.cause()));
      }
      throw new DefraException(
          ErrorCode.INVALID_CONFIG, "listen tcp " + name + ": " + bound.cause().getMessage());
    }
    listener = bound.channel();
  }

  /** Passes on the requests for WebSockets outside the API's paths, on their event loops. */
  public void servePeers(Consumer<UpgradedConnection> adopter) {
    peers = adopter;
  }

  /** Starts serving requests. */
  public void serve(HttpApi httpApi) {
    if (listener == null) {
      throw new IllegalStateException("not bound");
    }
    apiDeployment = new ApiDeployment(httpApi);
    listener.config().setAutoRead(true);
    every(
        "Ending idle transactions",
        Duration.ofSeconds(SWEEP_SECONDS),
        workers,
        () -> served().httpApi().transactions().sweep());
    every(
        "Rejecting requests that wait for memory",
        MEMORY_CHECK,
        Runnable::run,
        () -> context.memory().refuseLate(MEMORY_WAIT_MAX.minus(MEMORY_CHECK)));
    if (tls != null) {
      every("Reloading the TLS certificate", settings.certificateCheck(), workers, tls::refresh);
    }
  }

  /** Runs a task after each pause. A run is skipped if the executor is full. */
  private void every(String name, Duration pause, Executor executor, Runnable task) {
    TaskFailures failures = context.stats().taskFailures();
    Runnable submit = () -> Workers.offer(executor, failures.guard(name, task));
    long millis = pause.toMillis();
    loops
        .acceptor()
        .scheduleWithFixedDelay(
            failures.guard(name, submit), millis, millis, TimeUnit.MILLISECONDS);
  }

  private ApiDeployment served() {
    return Objects.requireNonNull(apiDeployment, "not open");
  }

  private static String reason(Throwable failure) {
    String text = String.valueOf(failure.getMessage());
    return text.contains("in use") ? "address already in use" : "cannot assign requested address";
  }

  /** Returns the address on which the server listens. */
  public InetSocketAddress address() {
    if (listener == null) {
      throw new IllegalStateException("not bound");
    }
    return (InetSocketAddress) listener.localAddress();
  }

  /** Returns the certificate and key of HTTPS, or nothing for plain HTTP. */
  public Optional<TlsContext> tls() {
    return Optional.ofNullable(tls);
  }

  public boolean isSecure() {
    return tls != null;
  }

  /**
   * Serves other endpoints from the next request on, and waits until the previous ones are drained:
   * their streams are closed, their requests get some time.
   *
   * @param own requests that wait for this call themselves: 1 if a request triggered it
   * @return false if requests are still running
   */
  public boolean replaceApi(HttpApi httpApi, int own) {
    ApiDeployment previous = served();
    apiDeployment = new ApiDeployment(httpApi);
    try {
      return previous.drain(own, TimeUnit.SECONDS.toMillis(GRACE_SECONDS));
    } catch (InterruptedException stop) {
      Thread.currentThread().interrupt();
      return false;
    }
  }

  /** Stops the server unless {@link #stop} has done so, and waits until its threads have ended. */
  @Override
  public void close() {
    stop();
    loops.end(GRACE_SECONDS);
  }

  /**
   * Stops listening, lets running requests end for a while, then closes all connections. The event
   * loops are idle from then on, and {@link #close} ends them.
   */
  public void stop() {
    if (workers.isShutdown()) {
      return;
    }
    if (listener != null) {
      listener.close();
    }
    probeWorkers.shutdown();
    workers.shutdown();
    try {
      if (!workers.awaitTermination(GRACE_SECONDS, TimeUnit.SECONDS)) {
        endQueries();
        workers.shutdownNow();
      }
    } catch (InterruptedException stop) {
      workers.shutdownNow();
      Thread.currentThread().interrupt();
    }
    connections.close().awaitUninterruptibly(GRACE_SECONDS, TimeUnit.SECONDS);
    loops.pause();
  }

  private void endQueries() throws InterruptedException {
    if (apiDeployment != null) {
      apiDeployment.stopQueries();
      workers.awaitTermination(1, TimeUnit.SECONDS);
    }
  }

  private final class Initializer extends ChannelInitializer<SocketChannel> {
    @Override
    protected void initChannel(SocketChannel channel) {
      var clock =
          new ConnectionTimeoutHandler(
              settings, new HeaderMemoryBudget(context.memory()), context.stats().taskFailures());
      limit.watch(channel, clock);
      connections.add(channel);
      MaxMessagesRecvByteBufAllocator reads = channel.config().getRecvByteBufAllocator();
      reads.maxMessagesPerRead(READS_PER_TURN);
      if (tls != null) {
        channel.pipeline().addLast("tls", tls.newConnectionHandler(settings.headMax()));
      }
      channel
          .pipeline()
          .addLast(clock)
          .addLast(
              new HttpServerCodec(
                  new HttpDecoderConfig()
                      .setMaxInitialLineLength(START_LINE_BYTES_MAX)
                      .setMaxHeaderSize(HEADERS_BYTES_MAX)))
          .addLast(new ConnectionHandler(context, clock));
    }
  }
}
