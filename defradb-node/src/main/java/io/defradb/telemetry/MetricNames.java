package io.defradb.telemetry;

import static java.util.Map.entry;

import java.util.Map;

/**
 * The names and descriptions of all metrics that a node exports to Prometheus. Names are never
 * changed or reused.
 */
public final class MetricNames {
  public static final String HTTP_REQUESTS = "defradb.http.requests";
  public static final String HTTP_FAILURES = "defradb.http.failures";
  public static final String HTTP_FAULTS = "defradb.http.faults";
  public static final String HTTP_REFUSED = "defradb.http.refused";
  public static final String HTTP_SECONDS = "defradb.http.answer.seconds";
  public static final String HTTP_CONNECTIONS = "defradb.http.connections";
  public static final String HTTP_STREAMS = "defradb.http.streams";
  public static final String TLS_EXPIRY = "defradb.tls.certificate.expiry.seconds";
  public static final String API_KEY_EXPIRY = "defradb.api.key.expiry.seconds";
  public static final String BACKUP_TIME = "defradb.backup.last.sent.seconds";
  public static final String TLS_RENEWAL_FAILURES = "defradb.tls.renewal.failures";
  public static final String TASK_FAILURES = "defradb.task.failures";
  public static final String QUERIES_LONG = "defradb.queries.long";
  public static final String QUERIES_ABANDONED = "defradb.queries.abandoned";
  public static final String QUERIES_OVERDUE = "defradb.queries.overdue";
  public static final String QUERIES_SLOW = "defradb.queries.slow";
  public static final String STORE_BYTES = "defradb.store.bytes";
  public static final String STORE_FREE_BYTES = "defradb.store.free.bytes";

  /** Labelled with {@link #REASON}: {@code full}, {@code failed} or {@code corrupt}. */
  public static final String STORE_ERROR = "defradb.store.error";

  public static final String LOG_SEQ = "defradb.log.seq";

  /** Labelled with {@link #CONSUMER}. */
  public static final String CONSUMER_LAG = "defradb.consumer.lag";

  /** The label for the name of a registered consumer of the change feed. */
  public static final String CONSUMER = "consumer";

  public static final String RETENTION_EVICTED = "defradb.retention.evicted.documents";
  public static final String RETENTION_CUT = "defradb.retention.cut.commits";
  public static final String RETENTION_DROPPED = "defradb.retention.dropped.documents";
  public static final String RETENTION_FULL = "defradb.retention.full";
  public static final String RETENTION_ALARM = "defradb.retention.alarm";
  public static final String RETENTION_ROOM = "defradb.retention.room.percent";

  public static final String MQTT_MESSAGES = "defradb.mqtt.messages";
  public static final String MQTT_KEPT = "defradb.mqtt.rejected.kept";
  public static final String MQTT_FAILING = "defradb.mqtt.failing";
  public static final String HEAP_BYTES = "defradb.heap.used.bytes";
  public static final String UPTIME = "defradb.uptime";
  public static final String PEER_CONNECTIONS = "defradb.peer.connections";

  /** Labelled with {@link #PEER}, like the next three. */
  public static final String REPLICATOR_LAG = "defradb.replicator.lag";

  public static final String REPLICATOR_PENDING = "defradb.replicator.owed";
  public static final String REPLICATOR_CONNECTED = "defradb.replicator.connected";
  public static final String REPLICATOR_SUCCESS = "defradb.replicator.last.success.seconds";

  /** The label for a peer ID. */
  public static final String PEER = "peer";

  /** Labelled with {@link #PEER}, {@link #CAUSE}, {@code collection} and {@code field}. */
  public static final String REPLICATOR_PROBLEMS = "defradb.replicator.problems";

  /** Labelled with {@link #CAUSE}. */
  public static final String PEER_PROBLEMS = "defradb.peer.problems";

  /** The label for the cause of a problem of replication. */
  public static final String CAUSE = "cause";

  public static final String PENDING_COMMITS = "defradb.peer.wants";
  public static final String LOGS_REFUSED = "defradb.peer.logs.refused";
  public static final String COMMITS_REFUSED = "defradb.peer.commits.refused";
  public static final String GOSSIP_SENT = "defradb.gossip.sent";
  public static final String GOSSIP_DELIVERED = "defradb.gossip.delivered";

  /**
   * Labelled with {@link #REASON}: {@code forged}, {@code unsent}, {@code unheard} and {@code
   * unanswered} messages, {@code untracked} topics of peers.
   */
  public static final String GOSSIP_DROPPED = "defradb.gossip.dropped";

  public static final String BITSWAP_RECEIVED = "defradb.bitswap.blocks.received";
  public static final String BITSWAP_SENT = "defradb.bitswap.blocks.sent";

  /**
   * Labelled with {@link #REASON}: {@code late} and {@code refused} fetches, {@code unasked}
   * blocks, {@code ignored} wants of peers, {@code unread} ones (which are retried), {@code unsent}
   * responses.
   */
  public static final String BITSWAP_DROPPED = "defradb.bitswap.dropped";

  /** The label for the reason. */
  public static final String REASON = "reason";

  public static final String ACCOUNT_PENDING = "defradb.account.pending";
  public static final String ACCOUNT_PENDING_AGE = "defradb.account.pending.age.seconds";

  /** Labelled with {@code state}, {@link #REASON} and {@code collection}. */
  public static final String ACCOUNT_UNDELIVERED = "defradb.account.undelivered";

  /** Labelled with {@link #CAUSE} and {@code collection}. */
  public static final String ACCOUNT_WARNINGS = "defradb.account.warnings";

  public static final String FLEET_DESCRIPTION = "defradb.fleet.description";
  public static final String FLEET_CONNECTIONS_REJECTED = "defradb.fleet.connections.rejected";

  /** Labelled with {@code state}. */
  public static final String FLEET_MEMBERS = "defradb.fleet.members";

  /** The label for the name of a fleet's member, which all of the following metrics have. */
  public static final String MEMBER = "member";

  /** Labelled with {@code role}, {@code group} and {@code version}. */
  public static final String MEMBER_VERSION = "defradb.fleet.member.version";

  /** Labelled with {@code state}. */
  public static final String MEMBER_STATE = "defradb.fleet.member.state";

  public static final String MEMBER_CONTACT = "defradb.fleet.member.last.contact.seconds";
  public static final String MEMBER_DESCRIPTION = "defradb.fleet.member.description";
  public static final String MEMBER_BACKLOG = "defradb.fleet.member.backlog";
  public static final String MEMBER_BACKLOG_AGE = "defradb.fleet.member.backlog.age.seconds";
  public static final String MEMBER_BEHIND = "defradb.fleet.member.behind.seconds";

  /** Labelled like {@link #ACCOUNT_UNDELIVERED}. */
  public static final String MEMBER_UNDELIVERED = "defradb.fleet.member.undelivered";

  /** Labelled like {@link #ACCOUNT_WARNINGS}. */
  public static final String MEMBER_WARNINGS = "defradb.fleet.member.warnings";

  public static final String MEMBER_FREE_DISK = "defradb.fleet.member.free.disk.bytes";
  public static final String MEMBER_OFFLINE = "defradb.fleet.member.offline.allowed.seconds";
  public static final String MEMBER_ROOM = "defradb.fleet.member.room.percent";
  public static final String MEMBER_COMMITS_REJECTED = "defradb.fleet.member.commits.rejected";
  public static final String MEMBER_SENT = "defradb.fleet.member.sent.bytes";
  public static final String MEMBER_RECEIVED = "defradb.fleet.member.received.bytes";

  private static final Map<String, String> DESCRIPTIONS =
      Map.ofEntries(
          entry(HTTP_REQUESTS, "HTTP requests"),
          entry(HTTP_FAILURES, "HTTP responses with status 400 or above"),
          entry(HTTP_FAULTS, "HTTP responses with status 500 or above"),
          entry(HTTP_REFUSED, "HTTP requests and connections rejected because of overload"),
          entry(HTTP_SECONDS, "Total response time of HTTP requests in seconds"),
          entry(HTTP_CONNECTIONS, "Open HTTP connections"),
          entry(HTTP_STREAMS, "HTTP responses being streamed"),
          entry(QUERIES_LONG, "Long queries that are running or queued"),
          entry(BACKUP_TIME, "Unix time of the last backup that was sent completely; 0 if none"),
          entry(API_KEY_EXPIRY, "Unix time at which the next name loses its last API key"),
          entry(TLS_EXPIRY, "Unix time at which the HTTPS certificate expires; +Inf without TLS"),
          entry(TLS_RENEWAL_FAILURES, "Failed attempts to renew the certificate by ACME"),
          entry(TASK_FAILURES, "Failed runs of a background task, which runs again later"),
          entry(QUERIES_ABANDONED, "Queries cancelled because the client disconnected"),
          entry(QUERIES_OVERDUE, "Queries cancelled because they exceeded query-timeout"),
          entry(QUERIES_SLOW, "Queries and mutations that took at least the time of slow-query"),
          entry(STORE_BYTES, "Size of the store in bytes"),
          entry(STORE_FREE_BYTES, "Free space of the disk with the store, in bytes"),
          entry(STORE_ERROR, "Whether the store is full, has failed or is corrupt, 0 or 1"),
          entry(LOG_SEQ, "Latest sequence number of the log"),
          entry(CONSUMER_LAG, "Log entries after the position that the consumer registered"),
          entry(RETENTION_EVICTED, "Documents that were evicted after a confirmation"),
          entry(RETENTION_CUT, "Commits that were cut from histories"),
          entry(RETENTION_DROPPED, "Documents that were removed without a confirmation"),
          entry(RETENTION_FULL, "1 while the collection rejects writes at its size limit"),
          entry(RETENTION_ROOM, "Estimated share of the size limit that is left for an outage"),
          entry(RETENTION_ALARM, "1 if a keeper may have lost data that it had confirmed"),
          entry(MQTT_MESSAGES, "MQTT messages that were stored, repeated, ignored or rejected"),
          entry(MQTT_KEPT, "Rejected MQTT messages that the node keeps"),
          entry(MQTT_FAILING, "1 if the node does not store the messages of its MQTT broker"),
          entry(HEAP_BYTES, "Used Java heap in bytes"),
          entry(UPTIME, "Seconds since the process started"),
          entry(PEER_CONNECTIONS, "Open connections to peers"),
          entry(REPLICATOR_LAG, "Unprocessed log entries, plus owed and rejected documents"),
          entry(REPLICATOR_PENDING, "Documents whose push failed, or that the peer does not show"),
          entry(REPLICATOR_PROBLEMS, "Problems that the status of the replicator lists"),
          entry(PEER_PROBLEMS, "Problems of commits that were received from peers"),
          entry(REPLICATOR_CONNECTED, "Whether the peer is connected, 0 or 1"),
          entry(REPLICATOR_SUCCESS, "Time of the last acknowledgement, in seconds since 1970"),
          entry(PENDING_COMMITS, "Received commits that wait for blocks or keys"),
          entry(LOGS_REFUSED, "Commits rejected because too many were being processed"),
          entry(COMMITS_REFUSED, "Commits rejected because the signer may not change the document"),
          entry(GOSSIP_SENT, "Gossip messages queued, counted once per peer"),
          entry(GOSSIP_DELIVERED, "Gossip messages of peers that were accepted"),
          entry(GOSSIP_DROPPED, "Gossip messages and topics dropped, by reason"),
          entry(BITSWAP_RECEIVED, "Blocks received from peers"),
          entry(BITSWAP_SENT, "Blocks sent to peers"),
          entry(BITSWAP_DROPPED, "Block fetches, blocks, wants and responses dropped, by reason"),
          entry(ACCOUNT_PENDING, "Documents with changes that wait to be delivered"),
          entry(ACCOUNT_PENDING_AGE, "Seconds that the oldest of these changes has waited"),
          entry(ACCOUNT_UNDELIVERED, "Documents with withheld or lost changes, until acknowledged"),
          entry(ACCOUNT_WARNINGS, "Received documents with a warning"),
          entry(FLEET_DESCRIPTION, "Number of the fleet's newest description"),
          entry(FLEET_CONNECTIONS_REJECTED, "Connections of peers that the fleet did not admit"),
          entry(FLEET_MEMBERS, "Members of the fleet, by state"),
          entry(
              MEMBER_VERSION, "Always 1; the labels give the member's version, role and hub group"),
          entry(MEMBER_STATE, "1 for the current state of the member"),
          entry(MEMBER_CONTACT, "Time of the last contact, in seconds since 1970; 0 = never"),
          entry(MEMBER_DESCRIPTION, "Number of the description that the member has applied"),
          entry(MEMBER_BACKLOG, "Documents with changes that no hub has acknowledged"),
          entry(MEMBER_BACKLOG_AGE, "Seconds that the oldest of these changes had waited"),
          entry(MEMBER_BEHIND, "Seconds for which the device had lacked changes of its hub"),
          entry(MEMBER_UNDELIVERED, "Documents with withheld or lost changes, until acknowledged"),
          entry(MEMBER_WARNINGS, "Documents that the member has received with a warning"),
          entry(
              MEMBER_ROOM,
              "Smallest share of a size limit that is left for an outage; 0 if a device can store nothing"),
          entry(MEMBER_OFFLINE, "Time for which the member's label offline lets it be silent"),
          entry(MEMBER_FREE_DISK, "Free bytes on the disk of the member's store"),
          entry(MEMBER_COMMITS_REJECTED, "Rejected commits that the member has sent or received"),
          entry(MEMBER_SENT, "Bytes that the member has sent to peers"),
          entry(MEMBER_RECEIVED, "Bytes that the member has received from peers"));

  private MetricNames() {}

  /** Returns the description of a metric, or an empty string for an unknown name. */
  public static String description(String name) {
    return DESCRIPTIONS.getOrDefault(name, "");
  }
}
