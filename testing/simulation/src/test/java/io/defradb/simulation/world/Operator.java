package io.defradb.simulation.world;

import io.defradb.db.policy.RetentionPolicy;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.fleet.Confirmation;
import io.defradb.fleet.Invitation;
import io.defradb.fleet.MemberChange;
import io.defradb.fleet.MemberReport;
import io.defradb.fleet.MemberStatus;
import io.defradb.fleet.Plan;
import io.defradb.fleet.Stranding;
import io.defradb.fleet.testing.SimulatedFleet;
import io.defradb.fleet.testing.SimulatedMember;
import io.defradb.replication.testing.RetentionNodes;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Manages the nodes as an operator does by the manual. */
public final class Operator {
  private static final Duration PATIENCE = Duration.ofSeconds(45);

  private static final Duration STALLED = Duration.ofSeconds(5);

  private final World world;
  private final Map<Member, Command> invites = new HashMap<>();
  private final Map<Member, Command> relabellings = new HashMap<>();
  private @Nullable Command lastApply;

  /** The place and time at which a command has run. */
  public record Command(Member hub, Duration time) {
    /** Returns whether the hub's disk may have lost its effect. */
    public boolean mayBeLost() {
      return hub.hasLost(time);
    }
  }

  Operator(World world) {
    this.world = world;
  }

  void found(int devices, Dice dice) {
    Member first = install(world.setup.hubs.get(0), true, "");
    first.start();
    if (!apply(first)) {
      throw new IllegalStateException("the first file is rejected");
    }
    for (String name : world.setup.hubs.subList(1, world.setup.hubs.size())) {
      Member hub = install(name, true, "");
      awaitJoined(hub, first);
      hub.fleet().importKey(first.fleet().exportKey());
    }
    for (int i = 0; i < devices; i++) {
      awaitJoined(install("d" + i, false, dice.of(Setup.SITES)), first);
    }
    world.run(Duration.ofSeconds(2));
  }

  private void awaitJoined(Member member, Member hub) {
    start(member, hub, invite(hub, member.name, member.isHub, member.site()));
    world.await(((SimulatedMember) member.node).joined()).join();
  }

  private Member install(String name, boolean isHub, String site) {
    long earlier = world.members().filter(member -> member.name.equals(name)).count();
    String host = earlier == 0 ? name : name + "." + (earlier + 1);
    var node =
        new SimulatedMember(world.network, host, SimulatedFleet.LOCAL_SDL, world.nextNodeSeed());
    node.useFleet(null);
    return world.add(name, node, isHub, site);
  }

  private static String invite(Member hub, String name, boolean isHub, String site) {
    var request =
        new Invitation.Request(
            name,
            isHub ? "hub" : "",
            isHub ? Map.of() : Map.of(Type.SITE, site),
            1,
            Duration.ofDays(1),
            "");
    return hub.fleet().invite(request, Confirmation.GIVEN).token();
  }

  private void start(Member member, Member hub, String token) {
    member.kill();
    ((SimulatedMember) member.node).useFleet(token);
    member.start();
    invites.put(member, new Command(hub, world.now()));
    world.trace.note("%s starts with a token of %s %s", member, hub, member.site());
  }

  /** Installs a device with an empty folder and a token of a hub. Does not wait for it. */
  public void join(Member hub, String name, String site) {
    attempt(
        "inviting " + name + " at " + hub,
        () -> {
          String token = invite(hub, name, false, site);
          start(install(name, false, site), hub, token);
        });
  }

  /** Installs a hub in place of a revoked hub. Does not wait for it. */
  public void replaceHub(Member hub, Member revoked) {
    attempt(
        "inviting " + revoked.name + " at " + hub,
        () -> {
          String token = invite(hub, revoked.name, true, "");
          start(install(revoked.name, true, ""), hub, token);
        });
  }

  /** Applies the setup at a hub, and returns whether the hub has accepted it. */
  public boolean apply(Member hub) {
    return attempt(
        "applying the file at " + hub,
        () -> {
          Plan plan = SimulatedFleet.apply((SimulatedMember) hub.node, world.setup.yaml());
          world.setup.types.forEach(type -> type.formerFlows.add(type.flow));
          lastApply = new Command(hub, world.now());
          world.trace.note("%s applies description %d: %s", hub, plan.number(), plan.steps());
        });
  }

  public Command lastApply() {
    return Objects.requireNonNull(lastApply);
  }

  /** Revokes a member that a hub lists, and returns whether the hub has done so. */
  public boolean revoke(Member hub, Member member, boolean keepsCommits) {
    MemberStatus row = row(hub, member).orElse(null);
    return row != null
        && attempt(
            "revoking " + member + " at " + hub,
            () -> {
              List<Stranding> warnings = new ArrayList<>();
              boolean hasAsked =
                  confirm(
                      it -> warnings.addAll(hub.fleet().revoke(row.peerId(), keepsCommits, it)));
              boolean hadBacklog = hasAsked || warnings.stream().anyMatch(it -> it.documents() > 0);
              Member.Revocation first = member.revocation;
              member.revocation =
                  first == null
                      ? new Member.Revocation(
                          world.now(),
                          keepsCommits,
                          hadBacklog,
                          row.state() == MemberStatus.State.SILENT)
                      : new Member.Revocation(
                          first.time(),
                          keepsCommits,
                          hadBacklog || first.hadBacklog(),
                          first.wasSilent());
              world.trace.note(
                  "%s revokes %s%s", hub, member, keepsCommits ? ", and keeps its commits" : "");
              if (!member.isHub && row.state() != MemberStatus.State.REVOKED) {
                requireWarning(row, !warnings.isEmpty(), hasAsked);
              }
            });
  }

  /** A command must name any reported backlog. It must also ask if that backlog does not move. */
  private static void requireWarning(MemberStatus row, boolean hasWarned, boolean hasAsked) {
    MemberReport report = row.report();
    if (report != null
        && report.backlog() > 0
        && !(report.backlogAge().compareTo(STALLED) < 0 ? hasWarned : hasAsked)) {
      throw new Violation("a command strands data without a warning", row.toString());
    }
  }

  /** Runs a command, confirms it if it asks for that, and returns whether it has asked. */
  private static boolean confirm(Consumer<Confirmation> command) {
    try {
      command.accept(Confirmation.REQUIRED_IF_KNOWN);
      return false;
    } catch (DefraException warning) {
      if (warning.code() != ErrorCode.STRANDS_DATA) {
        throw warning;
      }
      command.accept(Confirmation.GIVEN);
      return true;
    }
  }

  /** Gives a device another site. */
  public void relabel(Member hub, Member device, String site) {
    var change = new MemberChange(device.peerId, "", Map.of(Type.SITE, site), Set.of());
    attempt(
        "relabelling " + device + " at " + hub,
        () -> {
          confirm(it -> hub.fleet().change(change, it));
          device.sites.add(site);
          relabellings.put(device, new Command(hub, world.now()));
          world.trace.note("%s moves %s to the site %s", hub, device, site);
        });
  }

  /** Returns the line of a member in the status of a running hub. */
  public Optional<MemberStatus> row(Member hub, Member member) {

    return hub.fleet().status().stream()
        .flatMap(status -> status.members().stream())
        .filter(row -> row.peerId().equals(member.peerId))
        .findFirst();
  }

  /** Sets the retention policies of the setup on a node outside a fleet. */
  public void setRetention(Member member) {
    Setup setup = world.setup;
    List<String> keepers = world.hubs().map(hub -> hub.peerId).toList();
    for (Type type : setup.types) {
      if (member.isHub && setup.areHubsForgetting && type.isShared) {
        member.node.retention().set(type.name, RetentionNodes.afterKafka(null, 0, 2));
      } else if (!member.isHub && setup.areDevicesForgetting()) {
        Duration age =
            setup.evictAfterSeconds == 0 ? null : Duration.ofSeconds(setup.evictAfterSeconds);
        member
            .node
            .retention()
            .set(
                type.name,
                new RetentionPolicy(age, "", 0, setup.keepHistory, null, keepers, 0, "", Set.of()));
      }
    }
  }

  /**
   * Repeats the commands that were lost with a hub's disk, and retires destroyed members.
   *
   * @param calm the time since all faults have ended
   */
  public void recover(Duration calm) {
    if (!world.setup.isFleet) {
      return;
    }
    Member hub = world.hubs().findFirst().orElseThrow();
    for (Member member : world.members().toList()) {
      if (member.isDestroyed() && member.revocation == null) {
        revoke(hub, member, true);
      } else if (calm.compareTo(PATIENCE) > 0) {
        recover(hub, member, row(hub, member).orElse(null));
      }
    }
  }

  private void recover(Member hub, Member member, @Nullable MemberStatus row) {
    Command relabelling = relabellings.get(member);
    if (member.revocation != null) {
      if (row != null && row.state() != MemberStatus.State.REVOKED) {
        revoke(hub, member, member.revocation.keepsCommits());
      }
    } else if (row == null || row.state() == MemberStatus.State.SILENT || !isConnected(member)) {
      inviteAgain(hub, member);
    } else if (relabelling != null
        && !member.site().equals(row.labels().get(Type.SITE))
        && (relabelling.mayBeLost() || world.setup.hubs.size() > 1)) {
      relabel(hub, member, member.site()); // two hubs may have changed it concurrently
    }
  }

  private boolean isConnected(Member member) {
    return row(member, member).filter(own -> !own.hub().isEmpty()).isPresent();
  }

  private void inviteAgain(Member hub, Member member) {
    Command last = invites.get(member);
    if (last == null || !(last.hub.hasLostDataSince(last.time) || wasNameTaken(member))) {
      return;
    }
    boolean isInvited =
        attempt(
            "inviting " + member + " again",
            () -> start(member, hub, invite(hub, member.name, member.isHub, member.site())));
    // A listed hub gets no second token. It is replaced if its backup is older than its join.
    if (!isInvited && member.isHub && !hasDescription(member) && revoke(hub, member, true)) {
      member.destroy();
      replaceHub(hub, member);
    }
  }

  /** Returns whether a join has failed because the hub lacked the revocation of a predecessor. */
  private boolean wasNameTaken(Member member) {
    return row(member, member).map(MemberStatus::report).stream()
        .flatMap(report -> report.problems().stream())
        .anyMatch(problem -> problem.contains("another member has this name"));
  }

  private static boolean hasDescription(Member member) {
    return member.fleet().status().filter(status -> status.description() > 0).isPresent();
  }

  /** Runs a command, and returns false if the node has rejected it. */
  public boolean attempt(String description, Runnable command) {
    try {
      command.run();
      return true;
    } catch (DefraException rejection) {
      if (rejection.code().category() == ErrorCode.Category.INTERNAL
          && rejection.code() != ErrorCode.STORAGE_FULL) {
        throw rejection;
      }
      world.trace.remark("%s is rejected: %s", description, rejection.getMessage());
      return false;
    }
  }
}
