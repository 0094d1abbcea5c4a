package io.defradb.fleet.service;

import io.defradb.acp.Principal;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.fleet.description.Description;
import io.defradb.fleet.description.Lineage;
import io.defradb.fleet.rollout.Rollout;
import io.defradb.fleet.signed.Charter;
import io.defradb.fleet.signed.Fields;
import io.defradb.fleet.signed.Signed;
import io.defradb.fleet.signed.SignedRecord;
import io.defradb.fleet.state.FleetRecords;
import io.defradb.fleet.state.FleetState;
import io.defradb.fleet.state.FleetStore;
import io.defradb.logging.Loggers;
import io.defradb.multiformats.Bytes;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Keeps the file that was applied last in force. Members order descriptions by their numbers, but a
 * restored or partitioned hub can give a later file a lower number. A hub therefore stores the file
 * that it has applied. If an earlier description displaces it, the hub applies the file again,
 * before that description takes effect. Clocks can be wrong, so the status names every
 * displacement. Thread-safe.
 */
final class Displacements implements FleetRecords.Arbiter {
  private static final Logger LOG = Loggers.get("fleet");

  private final FleetRecords records;
  private final FleetStore store;
  private final Rollout rollout;
  private volatile @Nullable Notice notice;

  /**
   * A displacement for the status.
   *
   * @param description the fingerprint of the description during which it is shown
   * @param isProblem whether the file that was applied last is not in force
   */
  record Notice(Bytes description, boolean isProblem, String text) {}

  /**
   * The file that was applied last at this hub, with its description.
   *
   * @param isUnchanged whether it had no steps, so that no description has its time
   */
  private record LastFile(
      String yaml, long number, Bytes fingerprint, Instant applied, boolean isUnchanged) {
    static LastFile of(Fields fields) {
      return new LastFile(
          fields.text("yaml"),
          fields.number("number"),
          fields.bytes("fingerprint"),
          Instant.ofEpochMilli(fields.number("applied")),
          fields.isSet("isUnchanged"));
    }

    Fields toFields() {
      return new Fields()
          .put("yaml", yaml)
          .put("number", number)
          .put("fingerprint", fingerprint)
          .put("applied", applied.toEpochMilli())
          .put("isUnchanged", isUnchanged);
    }
  }

  Displacements(FleetRecords records, FleetStore store, Rollout rollout) {
    this.records = records;
    this.store = store;
    this.rollout = rollout;
    this.notice =
        store.list(FleetStore.Table.DISPLACEMENT).stream()
            .map(it -> new Notice(it.bytes("description"), it.isSet("isProblem"), it.text("text")))
            .findFirst()
            .orElse(null);
  }

  /** Returns the displacement that has led to the current description, if any. */
  Optional<Notice> notice(FleetState state) {
    Signed<Description> current = state.signedDescription();
    return Optional.ofNullable(notice)
        .filter(it -> current != null && it.description.equals(current.fingerprint()));
  }

  /**
   * Signs a description that follows another one, and stores its file as the last one.
   *
   * @param previous {@code null} for the first description
   */
  Signed<Description> issue(
      Charter charter,
      @Nullable Signed<Description> previous,
      Description next,
      String yaml,
      Instant now) {
    String hub = charter.hub(records.self()).orElseThrow().name();
    Lineage lineage =
        previous == null
            ? new Lineage(hub, now, List.of())
            : Lineage.after(previous.value(), previous.fingerprint(), hub, now);
    Signed<Description> signed =
        Signed.decode(
            records.sign(
                SignedRecord.Kind.DESCRIPTION, charter.fleetId(), next.with(lineage).encode()),
            Description::decode);
    store(new LastFile(yaml, next.number(), signed.fingerprint(), lineage.applied(), false), null);
    return signed;
  }

  /** Stores a file that equals the current description as the last one, and ends a notice. */
  void confirm(Signed<Description> current, String yaml, Instant now) {
    Instant applied =
        current.value().lineage().map(Lineage::applied).filter(now::isBefore).orElse(now);
    store(new LastFile(yaml, current.value().number(), current.fingerprint(), applied, true), null);
  }

  @Override
  public Signed<Description> choose(
      Charter charter, Signed<Description> current, Signed<Description> offered) {
    boolean isHub = charter.hub(records.self()).isPresent();
    LastFile last =
        store.list(FleetStore.Table.LAST_FILE).stream()
            .map(LastFile::of)
            .findFirst()
            .filter(_ -> isHub)
            .orElse(null);
    if (last == null) {
      noteDisplacement(current, offered, isHub);
      return offered;
    }
    if (last.fingerprint.equals(offered.fingerprint())) {
      return offered;
    }
    Lineage lineage = offered.value().lineage().orElse(null);
    long distance = offered.value().number() - last.number;
    boolean isOwn = offered.record().issuer().equals(records.self()); // it was lost by a restore
    boolean isEarlier = lineage == null ? isOwn : lineage.applied().isBefore(last.applied);
    boolean isBranch =
        lineage == null ? distance == 0 : lineage.excludes(distance, last.fingerprint);
    // A file without steps is ordered by this hub's clock alone, which another hub's may not match.
    if (isEarlier && (!last.isUnchanged || isOwn || isBranch)) {
      return applyAgain(charter, last, offered);
    }
    String text =
        displaced(last, offered)
            + (lineage == null && !isBranch
                ? ", and may not be based on it"
                : ", and is not based on it")
            + ". Apply the file again if it should be in force.";
    store(
        null,
        isEarlier || isBranch || (lineage == null && !last.isUnchanged)
            ? new Notice(offered.fingerprint(), false, text)
            : null);
    return offered;
  }

  private Signed<Description> applyAgain(
      Charter charter, LastFile last, Signed<Description> offered) {
    Rollout.Prepared prepared;
    try {
      prepared = rollout.prepare(last.yaml, offered.value(), Principal.NODE);
      requireHubs(charter, prepared.next());
    } catch (DefraException failure) {
      store(
          last,
          new Notice(
              offered.fingerprint(),
              true,
              displaced(last, offered)
                  + ", although that file is the later one. Correct the file, and apply it again: "
                  + failure.getMessage()));
      return offered;
    }
    if (prepared.next().equals(offered.value())) {
      confirm(offered, last.yaml, last.applied);
      return offered;
    }
    Signed<Description> next = issue(charter, offered, prepared.next(), last.yaml, last.applied);
    write(
        List.of(),
        new Notice(
            next.fingerprint(),
            false,
            name(offered)
                + " was unknown when a later file was applied at this hub. That file was applied again, as description "
                + next.value().number()
                + "."));
    return next;
  }

  /** Throws {@code INVALID_ARGUMENT} if a description omits a hub of the charter. */
  static void requireHubs(Charter charter, Description next) {
    for (Charter.CharterHub hub : charter.hubs()) {
      if (next.hubs().stream().noneMatch(each -> each.name().equals(hub.name()))) {
        throw new DefraException(
            ErrorCode.INVALID_ARGUMENT,
            "the file omits a hub that is a member; keep it under `hubs`, or revoke it first",
            "Hub",
            hub.name());
      }
    }
  }

  /** Names a displacement on a member without the file, because the hub that has it may be dead. */
  private void noteDisplacement(
      Signed<Description> current, Signed<Description> offered, boolean isHub) {
    Lineage known = current.value().lineage().orElse(null);
    Lineage next = offered.value().lineage().orElse(null);
    if (known == null
        || next == null
        || (known.applied().equals(next.applied()) && known.hub().equals(next.hub()))) {
      return;
    }
    long distance = offered.value().number() - current.value().number();
    if (next.excludes(distance, current.fingerprint())
        && (isHub || next.applied().isBefore(known.applied()))) {
      write(
          List.of(),
          new Notice(
              offered.fingerprint(),
              false,
              name(offered)
                  + " has displaced another one, and is not based on it: "
                  + name(current)
                  + ". Apply the right file again."));
    }
  }

  private static String displaced(LastFile last, Signed<Description> offered) {
    return name(offered)
        + " has displaced the file that was applied at this hub at "
        + last.applied.truncatedTo(ChronoUnit.SECONDS);
  }

  private static String name(Signed<Description> description) {
    return "Description "
        + description.value().number()
        + description
            .value()
            .lineage()
            .map(it -> " (" + it.hub() + ", " + it.applied().truncatedTo(ChronoUnit.SECONDS) + ")")
            .orElse("");
  }

  private void store(@Nullable LastFile last, @Nullable Notice next) {
    write(
        List.of(
            new FleetStore.Change(
                FleetStore.Table.LAST_FILE, Bytes.EMPTY, last == null ? null : last.toFields())),
        next);
  }

  private void write(List<FleetStore.Change> others, @Nullable Notice next) {
    List<FleetStore.Change> changes = new ArrayList<>(others);
    changes.add(
        new FleetStore.Change(
            FleetStore.Table.DISPLACEMENT,
            Bytes.EMPTY,
            next == null
                ? null
                : new Fields()
                    .put("description", next.description)
                    .put("isProblem", next.isProblem)
                    .put("text", next.text)));
    store.write(changes);
    notice = next;
    if (next != null) {
      LOG.warn(next.text);
    }
  }
}
