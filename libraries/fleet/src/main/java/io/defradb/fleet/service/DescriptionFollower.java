package io.defradb.fleet.service;

import io.defradb.acp.Principal;
import io.defradb.fleet.description.Description;
import io.defradb.fleet.flow.Flows;
import io.defradb.fleet.rollout.Rollout;
import io.defradb.fleet.signed.Fields;
import io.defradb.fleet.signed.Signed;
import io.defradb.fleet.state.FleetRecords;
import io.defradb.fleet.state.FleetState;
import io.defradb.fleet.state.FleetStore;
import io.defradb.logging.Loggers;
import io.defradb.multiformats.Bytes;
import io.defradb.replication.service.LinkServices;
import io.defradb.retry.Backoff;
import io.defradb.schedule.RetryTimer;
import io.defradb.schema.CollectionVersion;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Makes the database, its retention and the flows conform to the newest description, and repeats a
 * failed attempt with backoff. Thread-safe.
 */
final class DescriptionFollower {
  private static final Logger LOG = Loggers.get("fleet");
  private static final Backoff BACKOFF =
      Backoff.doubling(Duration.ofSeconds(5), Duration.ofMinutes(5));

  private final FleetRecords records;
  private final FleetStore store;
  private final LinkServices links;
  private final Flows flows;
  private final Rollout rollout;
  private final RetryTimer retries;

  /** Held while the schema changes, which can take minutes. */
  private final ReentrantLock lock = new ReentrantLock();

  private volatile Progress progress;
  private Bytes attempted = Bytes.EMPTY;
  private volatile @Nullable FleetState followed;

  /** The notes of the rollouts since the last description was applied. */
  private final Set<String> newNotes = new LinkedHashSet<>();

  /**
   * The result of the last attempt.
   *
   * @param number the number of the description that was applied last; 0 = none
   * @param error why a later attempt has failed; empty if none has
   * @param notes what applying that description has done to existing data
   */
  record Progress(long number, String error, List<String> notes) {}

  DescriptionFollower(
      FleetRecords records, FleetStore store, LinkServices links, Flows flows, Rollout rollout) {
    this.records = records;
    this.store = store;
    this.links = links;
    this.flows = flows;
    this.rollout = rollout;
    records.state().map(FlowPlans::of).ifPresent(flows::expect);
    this.retries = new RetryTimer(links.scheduler(), BACKOFF);
    this.progress =
        store.list(FleetStore.Table.APPLIED).stream()
            .map(each -> new Progress(each.number("number"), "", each.list("notes", String.class)))
            .findFirst()
            .orElse(new Progress(0, "", List.of()));
  }

  Progress progress() {
    return progress;
  }

  /** Returns whether the schema and the flows conform to a state, which must have a description. */
  boolean hasFollowed(FleetState state) {
    return state.equals(followed) && state.signedDescription() != null && progress.error.isEmpty();
  }

  /**
   * Returns a phrase for each type and retention rule that was changed locally since the rollout.
   */
  List<String> deviations(FleetState state) {
    if (!hasFollowed(state)) {
      return List.of();
    }
    Description description = state.description().orElseThrow();
    List<CollectionVersion> active = links.database().read(it -> it.catalog().active());
    List<String> found = new ArrayList<>();
    for (CollectionVersion type : description.definitions().active()) {
      if (active.stream().noneMatch(local -> covers(local, type))) {
        found.add(
            "the shared type "
                + type.name()
                + " was dropped or deactivated, or its active version lacks a field");
      }
    }
    state.member().stream()
        .flatMap(self -> retention().deviating(state, self, description).stream())
        .forEach(name ->
            found.add("the fleet's retention rule of " + name + " was removed or replaced"));
    return found;
  }

  private static boolean covers(CollectionVersion local, CollectionVersion type) {
    return local.collectionId().equals(type.collectionId())
        && type.schema().fields().stream().allMatch(it -> local.field(it.name()).isPresent());
  }

  private MemberRetention retention() {
    return new MemberRetention(links.retention(), store);
  }

  /**
   * Has the description applied again, which ends the deviations. Call it in {@link #exclusively}.
   */
  void repeat() {
    attempted = Bytes.EMPTY;
    followed = null;
  }

  /** Applies what has changed. Does nothing if another thread is changing the schema. */
  void follow() {
    if (!lock.tryLock()) {
      return;
    }
    try {
      records.state().ifPresent(this::follow);
    } finally {
      lock.unlock();
    }
  }

  private void follow(FleetState state) {
    Signed<Description> description = state.signedDescription();
    boolean isRetryDue = !progress.error.isEmpty() && retries.left().isZero();
    if (description != null
        && (isRetryDue
            || !description.fingerprint().equals(attempted)
            || hasOtherRetention(state))) {
      attempted = description.fingerprint();
      attempt(description.value(), state);
    }
    if (isRetryDue || !state.equals(followed)) { // rights can change although the plan does not
      flows.update(FlowPlans.of(state));
      followed = state;
    }
  }

  /** Returns whether the keepers have changed, or the role and labels that select the rules. */
  private boolean hasOtherRetention(FleetState state) {
    FleetState before = followed;
    return before != null
        && !(before.charter().hubs().equals(state.charter().hubs())
            && before.member().equals(state.member()));
  }

  private void attempt(Description description, FleetState state) {
    try {
      links.database().signWholeCommits(description.signsWholeCommits());
      apply(description);
      state.member().ifPresent(self -> retention().apply(state, self, description));
      List<String> notes = progress.notes;
      if (progress.number != description.number()) {
        notes = List.copyOf(newNotes);
        Fields applied = new Fields().put("number", description.number()).put("notes", notes);
        store.write(List.of(new FleetStore.Change(FleetStore.Table.APPLIED, Bytes.EMPTY, applied)));
        LOG.atInfo()
            .addKeyValue("Number", description.number())
            .log("Applied the fleet's description");
      }
      newNotes.clear();
      progress = new Progress(description.number(), "", notes);
      retries.reset();
    } catch (RuntimeException failure) {
      String error = "description " + description.number() + ": " + failure.getMessage();
      if (!error.equals(progress.error)) {
        LOG.atError().addKeyValue("Error", error).log("Applying the fleet's description failed");
      }
      progress = new Progress(progress.number, error, progress.notes);
      retries.backOff();
    }
  }

  /** Changes the schema. Call it in {@link #exclusively}. */
  void apply(Description description) {
    Rollout.Result result = rollout.apply(description, Principal.NODE);
    newNotes.addAll(result.notes());
    links.forget(result.droppedIds());
  }

  /** Runs a task while no description is being applied, and then applies what has changed. */
  <T> T exclusively(Supplier<T> task) {
    lock.lock();
    try {
      follow();
      return task.get();
    } finally {
      lock.unlock();
      follow();
    }
  }
}
