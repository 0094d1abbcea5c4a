package io.defradb.system.rules;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.Dependency;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Checks that no peer can reach the database except through its view. */
@Tag("slow")
class PeerGateTest {
  private static final String REPLICATION = "io.defradb.replication.";

  /** The handles through which stored data can be read without a check. */
  private static final Set<String> RAW =
      Set.of(
          "io.defradb.db.Database",
          "io.defradb.db.Transaction",
          "io.defradb.db.retention.keeper.Keeper",
          "io.defradb.db.retention.Retention",
          "io.defradb.db.erasure.Erasures",
          "io.defradb.db.merge.MergeQueue",
          "io.defradb.db.feed.Feed",
          "io.defradb.db.local.LocalState",
          "io.defradb.db.CommitReader",
          "io.defradb.storage.KeyValueStore",
          REPLICATION + "gate.Gate",
          REPLICATION + "gate.Views",
          REPLICATION + "gate.digest.HeadSets");

  /** The classes outside the gate that a server may use although they use the database. */
  private static final Set<String> BEHIND_SERVERS =
      Set.of(
          REPLICATION + "gate.digest.HeadSet", // the heads that the gate has selected
          REPLICATION
              + "protocol.push.PushLogReceiver", // passes commits to the merge and its admission
          "io.defradb.fleet.state.FleetStore"); // has the fleet's records, and no documents

  private static JavaClasses classes;

  @BeforeAll
  static void load() {
    classes = ProductClasses.in("io.defradb.replication", "io.defradb.fleet");
  }

  @Test
  void givenEveryServer_thenNeitherItNorAClassThatItUsesHasARawHandle() {
    Set<JavaClass> reached = new HashSet<>();
    classes.stream()
        .filter(type ->
            !type.isInterface() && type.isAssignableTo(REPLICATION + "protocol.rpc.ProtocolServer"))
        .forEach(reached::add);
    assertThat(reached).hasSizeGreaterThan(15);
    assertThat(findRawHandles(reached)).isEmpty();
  }

  @Test
  void givenAClassThatReachesTheDatabaseThroughAnother_thenTheRuleFindsIt() {
    JavaClass lookups =
        classes.stream()
            .filter(type -> type.getSimpleName().equals("Lookups"))
            .findAny()
            .orElseThrow();

    assertThat(findRawHandles(Set.of(lookups)))
        .anyMatch(fault -> fault.contains("RightsContext") && fault.contains("Database"));
  }

  private static Set<String> findRawHandles(Set<JavaClass> roots) {
    Set<JavaClass> reached = new HashSet<>(roots);
    Set<String> faults = new TreeSet<>();

    for (Deque<JavaClass> open = new ArrayDeque<>(reached); !open.isEmpty(); ) {
      JavaClass type = open.remove();
      for (Dependency dependency : type.getDirectDependenciesFromSelf()) {
        JavaClass target = dependency.getTargetClass();
        if (RAW.contains(target.getName())) {
          faults.add(dependency.getDescription());
        } else if (isFollowed(target) && reached.add(target)) {
          open.add(target);
        }
      }
      type.getMethodCallsFromSelf().stream()
          .filter(call -> RAW.contains(call.getTarget().getRawReturnType().getName()))
          .forEach(call -> faults.add(call.getDescription()));
    }

    return faults;
  }

  private static boolean isFollowed(JavaClass type) {
    return classes.contain(type.getName())
        && !type.getName().startsWith(REPLICATION + "gate.")
        && !BEHIND_SERVERS.contains(type.getName());
  }

  @Test
  void givenAllClasses_thenOnlyTheRegistryRegistersProtocolsCallsAndTopics() {
    Set<String> callers = new TreeSet<>();
    for (JavaClass type : classes) {
      type.getAccessesFromSelf().stream()
          .map(access -> access.getTargetOwner().getSimpleName() + "." + access.getName())
          .filter(name ->
              name.matches(
                  "(Network)?Host.handle|RpcServer.register|Bitswap.<init>|RequestReplyTopics.join"))
          .forEach(name -> callers.add(type.getSimpleName() + " calls " + name));
    }

    assertThat(callers)
        .containsExactlyInAnyOrder(
            "ProtocolRegistry calls Host.handle",
            "ProtocolRegistry calls RpcServer.register",
            "ProtocolRegistry calls Bitswap.<init>",
            "ProtocolRegistry calls RequestReplyTopics.join",
            "RpcServer calls Host.handle"); // carries the calls of the registry
  }

  @Test
  void givenTheFourGroupsOfReplication_thenEachUsesOnlyLowerGroups() {
    List<String> groups = List.of("gate", "protocol", "job", "service");

    assertThat(classes.stream().map(JavaClass::getPackageName).distinct())
        .filteredOn(name -> name.startsWith(REPLICATION))
        .allMatch(name -> groups.contains(name.split("\\.")[3]));
    for (int i = 1; i < groups.size(); i++) {
      noClasses()
          .that()
          .resideInAnyPackage(
              groups.subList(0, i).stream()
                  .map(group -> REPLICATION + group + "..")
                  .toArray(String[]::new))
          .should()
          .dependOnClassesThat()
          .resideInAPackage(REPLICATION + groups.get(i) + "..")
          .check(classes);
    }
  }
}
