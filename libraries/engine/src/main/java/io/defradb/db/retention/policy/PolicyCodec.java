package io.defradb.db.retention.policy;

import io.defradb.db.log.ByteSink;
import io.defradb.db.log.ByteSource;
import io.defradb.db.policy.RetentionPolicy;
import io.defradb.db.policy.RetentionPolicy.Option;
import java.time.Duration;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Converts a retention policy to and from its stored bytes. */
final class PolicyCodec {
  private PolicyCodec() {}

  static void write(RetentionPolicy policy, ByteSink out) {
    out.varint(stored(policy.evictAfter()))
        .text(policy.filter())
        .varint(policy.maxBytes())
        .varint(policy.keepCommits())
        .varint(stored(policy.keepFor()))
        .varint(policy.keepers().size());
    policy.keepers().forEach(out::text);
    out.varint(policy.confirmations()).text(policy.connector()).varint(policy.options().size());
    policy.options().forEach(option -> out.octet(option.ordinal()));
  }

  static RetentionPolicy read(ByteSource in) {
    return new RetentionPolicy(
        age(in.varint()),
        in.text(),
        in.varint(),
        in.small(),
        age(in.varint()),
        in.list(ByteSource::text),
        in.small(),
        in.text(),
        Set.copyOf(in.list(each -> each.oneOf(Option.values()))));
  }

  private static long stored(@Nullable Duration age) {
    return age == null ? 0 : age.toMillis() + 1;
  }

  private static @Nullable Duration age(long stored) {
    return stored == 0 ? null : Duration.ofMillis(stored - 1);
  }
}
