package io.defradb.fleet.check;

import io.defradb.fleet.FleetCheck;
import io.defradb.fleet.FleetCheck.Comparison;
import io.defradb.fleet.MemberStatus;
import io.defradb.fleet.check.CheckPlan.Step;
import io.defradb.fleet.state.FleetState;
import io.defradb.libp2p.peer.PeerId;
import io.defradb.replication.CheckOptions;
import io.defradb.replication.CheckOptions.Mode;
import io.defradb.replication.CheckReport;
import io.defradb.replication.service.LinkServices;
import io.defradb.schema.CollectionVersion;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;

/** Runs the comparisons of one check of a fleet, a few at a time. Thread-safe and non-blocking. */
public final class CheckRun {
  /** Each comparison can make a hub read a collection. */
  private static final int AT_ONCE = 4;

  /** Further comparisons only count their findings, which bounds the size of the result. */
  private static final int LISTED_TOTAL_MAX = 50_000;

  private final LinkServices links;
  private final FleetCheck.Request request;
  private final CheckPlan plan;
  private final Map<Step, CheckReport> reports = new ConcurrentHashMap<>();
  private final AtomicInteger listed = new AtomicInteger();
  private final CompletableFuture<FleetCheck> result = new CompletableFuture<>();

  /**
   * Prepares a check. Reads the store, and throws INVALID_ARGUMENT if the request names what the
   * fleet lacks.
   *
   * @param members the members that this node knows
   * @param linkedHub the hub with which this node exchanges its flows, if it is a device
   */
  public CheckRun(
      LinkServices links,
      FleetState state,
      List<MemberStatus> members,
      Optional<PeerId> linkedHub,
      FleetCheck.Request request) {
    this.links = links;
    this.request = request;
    this.plan =
        links
            .database()
            .read(it ->
                new CheckPlan(
                    state,
                    members,
                    linkedHub,
                    it.catalog(),
                    (device, collection) -> links.checks().mayReturn(it, device, collection),
                    request));
  }

  /** Starts the comparisons. No further comparison starts once the result is completed. */
  public CompletableFuture<FleetCheck> start() {
    var _ =
        runAll(plan.steps)
            .thenCompose(_ -> runAll(worthRepeating()))
            .whenComplete((_, failure) -> {
              if (failure == null) {
                result.complete(summary());
              } else {
                result.completeExceptionally(failure);
              }
            });
    return result;
  }

  /** A member may have returned a document to the hub that another member was missing. */
  private List<Step> worthRepeating() {
    Set<CollectionVersion> repaired =
        plan.steps.stream()
            .filter(step -> reports.containsKey(step) && reports.get(step).repaired() > 0)
            .map(Step::collection)
            .collect(Collectors.toSet());
    return plan.steps.stream()
        .filter(step -> repaired.contains(step.collection()))
        .filter(step -> reports.containsKey(step) && reports.get(step).hasDifferences())
        .toList();
  }

  private CompletionStage<Void> runAll(List<Step> steps) {
    Queue<Step> waiting = new ConcurrentLinkedQueue<>(steps);
    List<CompletableFuture<Void>> workers = new ArrayList<>();
    for (int i = 0; i < AT_ONCE; i++) {
      var done = new CompletableFuture<Void>();
      workers.add(done);
      runNext(waiting, done);
    }
    return CompletableFuture.allOf(workers.toArray(CompletableFuture[]::new));
  }

  private void runNext(Queue<Step> waiting, CompletableFuture<Void> done) {
    Step step = result.isDone() ? null : waiting.poll();
    if (step == null) {
      done.complete(null);
      return;
    }
    var options =
        new CheckOptions(
            request.isRepair() ? Mode.REPAIR : Mode.COUNT,
            listed.get() < LISTED_TOTAL_MAX ? request.listedMax() : 0);
    var _ =
        links
            .checks()
            .check(step.member().id(), step.hub().id(), step.collection(), options)
            .thenAcceptAsync(
                report -> {
                  listed.addAndGet(report.findings().size());
                  reports.merge(step, report, (earlier, later) -> later.after(earlier));
                  runNext(waiting, done);
                },
                links.scheduler())
            .exceptionally(failure -> {
              done.completeExceptionally(failure);
              return null;
            });
  }

  private FleetCheck summary() {
    List<Comparison> all = new ArrayList<>(plan.skipped);
    reports.forEach(
        (step, report) -> all.add(new Comparison(step.member().name(), step.hub().name(), report)));
    return new FleetCheck(all, plan.absentHubs);
  }
}
