package io.defradb.simulation.world;

import io.defradb.libp2p.peer.PeerAddresses;
import io.defradb.replication.testing.SimulatedNode;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * Connects a hub and its devices without a fleet. Each device pushes to the hub, and subscribes,
 * receives pushes, or only sends. One device may also push to another.
 */
record Replicators(World world, Dice dice) {
  void connect(int deviceCount) {
    world.setup.types.forEach(type -> type.flow = Flow.BOTH);
    SimulatedNode.Proof proof =
        dice.of(List.of(SimulatedNode.Proof.NONE, SimulatedNode.Proof.SIGNED));
    Member hub = add("hub-a", List.of(), proof);
    List<String> names = world.setup.types.stream().map(type -> type.name).toList();
    List<Member> devices = new ArrayList<>();
    for (int i = 0; i < deviceCount; i++) {
      Member device = add("d" + i, List.of(hub.node.addresses()), proof);
      devices.add(device);
      push(device, hub);
      switch (world.setup.areHubsForgetting ? 1 : dice.below(4)) {
        case 0 -> {
          device.node.replication().collections().add(names);
          world.trace.note("%s subscribes", device);
        }
        case 1, 2 -> push(hub, device);
        default -> device.isReceiving = false;
      }
      hub.node.erasures().trust(device.peerId);
    }
    if (dice.oneIn(3)) {
      push(devices.get(0), devices.get(1));
    }
    world.members().forEach(world.operator::setRetention);
    world.run(Duration.ofSeconds(2));
  }

  private Member add(String name, List<PeerAddresses> peers, SimulatedNode.Proof proof) {
    var node =
        new SimulatedNode(
            world.network,
            name,
            world.setup.sdl(),
            null,
            peers,
            false,
            proof,
            world.nextNodeSeed());
    Member member = world.add(name, node, peers.isEmpty(), dice.of(Setup.SITES));
    member.start();
    return member;
  }

  private void push(Member from, Member to) {
    from.node.replication().setReplicator(to.node.asTarget(false));
    world.trace.note("%s pushes to %s", from, to);
  }
}
