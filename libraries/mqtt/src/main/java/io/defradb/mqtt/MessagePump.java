package io.defradb.mqtt;

import io.defradb.error.DefraException;
import io.defradb.fleet.mqtt.MqttIntake;
import io.defradb.fleet.mqtt.MqttSource;
import io.defradb.mqtt.mapping.Message;
import io.defradb.mqtt.mapping.MessageMapper;
import io.defradb.mqtt.wire.BrokerConnection;
import io.defradb.mqtt.wire.Packet;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;

/**
 * Moves the messages of one connection into the database. It takes the packets that have arrived,
 * stores them, syncs the disk, and only then acknowledges them. Not thread-safe.
 *
 * @param isWanted returns false when the connection is to end
 */
record MessagePump(
    BrokerConnection connection,
    MqttSource source,
    Subscriptions subscriptions,
    MessageWriter writer,
    IntakeState state,
    InstantSource clock,
    BooleanSupplier isWanted) {
  private static final Duration POLL = Duration.ofMillis(250);
  private static final Duration SUBSCRIBE_AGAIN = Duration.ofSeconds(30);
  private static final Duration CHECK_AGAIN = Duration.ofSeconds(2);
  private static final Duration DRAIN_MAX = Duration.ofMinutes(5);
  private static final Duration TIDY_AGAIN = Duration.ofMinutes(10);
  private static final int PACKETS_MAX = 1024;
  private static final int BYTES_MAX = 2 << 20;

  void run() throws IOException, InterruptedException {
    subscriptions.request();
    long requestedNanos = System.nanoTime();
    long checkedNanos = requestedNanos;
    long tidiedNanos = requestedNanos;
    MessageMapper rules = writer.mapper(source);
    while (isWanted.getAsBoolean()) {
      if (subscriptions.areSettled()) {
        state.set(
            true, subscriptions.problem().isEmpty() ? rules.problem() : subscriptions.problem());
      }
      if (pump() && !subscriptions.areSettled()) {
        requestedNanos = System.nanoTime(); // the response can wait behind a backlog
      }
      if (System.nanoTime() - tidiedNanos > TIDY_AGAIN.toNanos()) {
        tidiedNanos = System.nanoTime();
        writer.tidy(clock.instant());
      }
      if (System.nanoTime() - checkedNanos > CHECK_AGAIN.toNanos()) {
        checkedNanos = System.nanoTime();
        state.warn(subscriptions.warnings());
        rules = writer.mapper(source);
        writer.retryIfChanged(source, this::keepAlive);
        if (subscriptions.checkSuccession()) {
          state.noteLostSession();
        }
      }
      boolean isDone = subscriptions.areSettled() && subscriptions.problem().isEmpty();
      if (!isDone && System.nanoTime() - requestedNanos > SUBSCRIBE_AGAIN.toNanos()) {
        if (!subscriptions.areSettled()) {
          state.set(
              true,
              "the broker does not respond to the subscription: set qos to 1 if it lacks QoS 2");
        }
        subscriptions.request();
        requestedNanos = System.nanoTime();
      }
    }
    connection.disconnect();
  }

  private void keepAlive() {
    try {
      connection.keepAlive();
    } catch (IOException failure) {
      throw new UncheckedIOException(failure);
    }
  }

  /** Stores the messages that wait in the session, until none arrives or the time is over. */
  void drain() throws IOException, InterruptedException {
    long end = System.nanoTime() + DRAIN_MAX.toNanos();
    int quietPolls = 0;
    while (quietPolls < 2 && System.nanoTime() - end < 0 && isWanted.getAsBoolean()) {
      quietPolls = pump() ? 0 : quietPolls + 1;
    }
    connection.disconnect();
  }

  /** Returns whether packets have arrived. */
  private boolean pump() throws IOException, InterruptedException {
    List<Packet> packets = new ArrayList<>();
    List<Write> writes = new ArrayList<>();
    IOException broken = null;
    try {
      gather(packets, writes);
    } catch (IOException failure) {
      broken = failure; // the broker does not repeat messages with QoS 0
    }
    boolean isStored = writes.isEmpty() || store(writes);
    if (broken != null) {
      throw broken;
    }
    if (isStored) {
      connection.acknowledge(packets);
      subscriptions.noteTopics(
          packets.stream()
              .filter(Packet.Publish.class::isInstance)
              .map(it -> ((Packet.Publish) it).topic())
              .toList());
    }
    for (Packet packet : packets) {
      if (packet instanceof Packet.Subscribed response) {
        subscriptions.granted(response);
      } else if (packet instanceof Packet.Unsubscribed) {
        subscriptions.ended();
      }
    }
    return !packets.isEmpty();
  }

  private void gather(List<Packet> packets, List<Write> writes) throws IOException {
    int bytes = 0;
    do {
      Packet packet = connection.read(POLL);
      if (packet == null) {
        return;
      }
      packets.add(packet);
      switch (packet) {
        case Packet.Publish publish when subscriptions.isRepeatedRetained(publish) ->
            state.count(MqttIntake.Count.IGNORED);
        case Packet.Publish publish -> {
          Instant time = state.received(clock.instant(), publish.qos());
          writes.add(
              new Write.Received(publish, new Message(publish.topic(), publish.payload(), time)));
          bytes += publish.topic().length() + publish.payload().length();
        }
        case Packet.Release(int id) -> writes.add(new Write.Released(id));
        case Packet.Subscribed _, Packet.Unsubscribed _ -> {}
      }
    } while (packets.size() < PACKETS_MAX && bytes < BYTES_MAX && connection.hasInput());
  }

  /** Repeats the writes until they are on the disk. Returns false if the connection ends first. */
  private boolean store(List<Write> writes) throws IOException, InterruptedException {
    while (true) {
      try {
        writer.write(source, writes, state::count);
        return true;
      } catch (DefraException failure) {
        state.set(
            true,
            "messages are not acknowledged, and the broker drops them when its queue is full: "
                + failure.text());
      }
      for (int i = 0; i < 4; i++) {
        if (!isWanted.getAsBoolean()) {
          return false;
        }
        Thread.sleep(POLL);
      }
      connection.keepAlive();
    }
  }
}
