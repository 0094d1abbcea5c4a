package io.defradb.http.dispatch;

import io.defradb.heap.HeapBudget;
import io.defradb.http.HttpSettings;
import io.defradb.http.browser.BrowserRequestPolicy;
import io.defradb.http.browser.CorsPolicy;
import io.defradb.http.scheduling.EventLoops;
import io.defradb.http.scheduling.LongQueryScheduler;
import io.defradb.libp2p.transport.websocket.UpgradedConnection;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The objects that all connections of the HTTP server share: settings, current endpoints, worker
 * pools, browser policies, counters, access log and memory budget.
 *
 * @param memory budget of running requests and long headers
 * @param workers bounded; rejects with {@link java.util.concurrent.RejectedExecutionException}
 * @param probeWorkers bounded, too; for probes, which must not wait behind requests
 * @param longQueries scheduler of long queries
 * @param peers returns what takes over the WebSockets of peers; {@code null} = none are accepted
 */
public record ServerContext(
    HttpSettings settings,
    Supplier<ApiDeployment> served,
    EventLoops loops,
    ExecutorService workers,
    ExecutorService probeWorkers,
    LongQueryScheduler longQueries,
    CorsPolicy cors,
    BrowserRequestPolicy browserPolicy,
    HttpStats stats,
    RequestLog log,
    HeapBudget memory,
    AtomicLong requestIds,
    Supplier<@Nullable Consumer<UpgradedConnection>> peers) {}
