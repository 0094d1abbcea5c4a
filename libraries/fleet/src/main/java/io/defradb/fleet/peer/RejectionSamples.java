package io.defradb.fleet.peer;

import io.defradb.cache.LruMap;
import io.defradb.fleet.mqtt.MqttIntake;
import io.defradb.fleet.signed.Fields;
import io.defradb.libp2p.peer.PeerId;
import io.defradb.multiformats.Bytes;
import java.time.Instant;
import java.util.List;
import java.util.Map;

/**
 * Carries a few rejected MQTT messages from a member to its hubs, beside its report. A hub keeps
 * them only in memory, and never shows them in a status, because they have values. Thread-safe.
 */
public final class RejectionSamples {
  private static final int MEMBERS_MAX = 1_000;
  private static final int SAMPLES_MAX = 5;
  private static final int CHARS_MAX = 1_000;

  private final Map<PeerId, List<MqttIntake.Rejection>> byMember = new LruMap<>(MEMBERS_MAX);
  private volatile List<MqttIntake.Rejection> own = List.of();

  /** Sets the samples that this member sends with its next reports. */
  public void offer(List<MqttIntake.Rejection> samples) {
    own = samples;
  }

  /** Returns the samples in the last report of each member that has any. */
  public synchronized Map<PeerId, List<MqttIntake.Rejection>> received() {
    return Map.copyOf(byMember);
  }

  /** Adds this member's samples to a request that has its report. */
  Fields addTo(Fields request) {
    List<Fields> samples =
        own.stream()
            .map(it ->
                new Fields()
                    .put("number", it.number())
                    .put("time", it.time().toEpochMilli())
                    .put("topic", shortened(it.topic()))
                    .put("collection", it.collection())
                    .put("reason", it.reason())
                    .put("payload", it.payload())
                    .put("size", (long) it.size()))
            .toList();
    return request.put("rejected", samples.isEmpty() || !request.has("report") ? null : samples);
  }

  /** Replaces the samples of a member by those of a request that has its report. */
  synchronized void accept(PeerId member, Fields request) {
    if (request.has("rejected")) {
      byMember.put(
          member,
          request.list("rejected", Fields.class).stream()
              .limit(SAMPLES_MAX)
              .map(RejectionSamples::read)
              .toList());
    } else if (request.has("report")) {
      byMember.remove(member);
    }
  }

  private static MqttIntake.Rejection read(Fields sample) {
    Bytes payload = sample.bytes("payload");
    return new MqttIntake.Rejection(
        sample.number("number"),
        Instant.ofEpochMilli(sample.number("time")),
        shortened(sample.text("topic")),
        shortened(sample.text("collection")),
        shortened(sample.text("reason")),
        payload.slice(0, Math.min(payload.length(), CHARS_MAX)),
        (int) sample.number("size"));
  }

  private static String shortened(String text) {
    return text.substring(0, Math.min(text.length(), CHARS_MAX));
  }
}
