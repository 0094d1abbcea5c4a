package io.defradb.spring;

import io.defradb.api.PublicApi;
import io.defradb.embedded.EmbeddedDatabase;
import io.defradb.embedded.sync.SyncBuilder;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.DefaultValue;

/**
 * The properties of the embedded database's sync.
 *
 * @param enabled Whether a configured sync is started.
 * @param peers Multiaddrs of the peers to dial. The first peer provides missing types.
 * @param listen Multiaddrs at which peers can connect.
 * @param admit IDs of the peers on other machines that may sync without being dialled, or {@code *}
 *     for all.
 * @param localPeers Whether to find peers in the local network and to sync with them.
 * @param collections Collections that are sent and received.
 * @param push Collections that are only sent.
 * @param pull Collections that are only received.
 * @param pushFilters GraphQL filters as JSON that select the documents to send, by collection.
 * @param pullFilters GraphQL filters as JSON that select the documents to receive, by collection.
 * @param exchangeKeys Whether the keys of encrypted documents are exchanged with peers.
 * @param joinToken Token with which the database joins a fleet, instead of peers and collections.
 *     Later starts ignore the used token, and it may then be empty.
 */
@ConfigurationProperties(DefraSyncProperties.PREFIX)
@PublicApi
public record DefraSyncProperties(
    @DefaultValue("true") boolean enabled,
    @DefaultValue List<String> peers,
    @DefaultValue List<String> listen,
    @DefaultValue List<String> admit,
    boolean localPeers,
    @DefaultValue List<String> collections,
    @DefaultValue List<String> push,
    @DefaultValue List<String> pull,
    @DefaultValue Map<String, String> pushFilters,
    @DefaultValue Map<String, String> pullFilters,
    boolean exchangeKeys,
    @Nullable String joinToken) {
  static final String PREFIX = "defradb.sync";

  SyncBuilder configure(EmbeddedDatabase database) {
    boolean hasPeers = !peers.isEmpty() || !listen.isEmpty() || localPeers;
    boolean hasCollections = !collections.isEmpty() || !push.isEmpty() || !pull.isEmpty();
    SyncBuilder builder = database.sync();
    if (joinToken == null) {
      require(
          hasPeers,
          "a sync needs a peer; set defradb.sync.peers, listen or local-peers, or join-token for a"
              + " fleet");
      require(
          hasCollections, "a sync needs a collection; set defradb.sync.collections, push or pull");
    } else {
      require(
          !hasPeers && !hasCollections,
          "a fleet determines the peers and collections; remove them, or defradb.sync.join-token");
      if (!joinToken.isBlank()) { // a member needs no token
        builder.join(joinToken);
      }
    }
    peers.forEach(builder::with);
    listen.forEach(builder::listen);
    admit.forEach(builder::admit);
    select("push", push, pushFilters, builder::pushWhere);
    select("pull", pull, pullFilters, builder::pullWhere);
    if (localPeers) {
      builder.withLocalPeers();
    }
    if (exchangeKeys) {
      builder.exchangeKeys();
    }
    return builder;
  }

  private void select(
      String direction,
      List<String> oneWay,
      Map<String, String> filters,
      BiConsumer<String, String> add) {
    List<String> names = Stream.concat(collections.stream(), oneWay.stream()).toList();
    for (String name : filters.keySet()) { // a misspelled name would let all documents pass
      require(
          names.contains(name),
          "defradb.sync.%s-filters.%s must name one of %s".formatted(direction, name, names));
    }
    names.forEach(name -> add.accept(name, filters.getOrDefault(name, "{}")));
  }

  /** Omits the token and the values in filters. */
  @Override
  public String toString() {
    return "DefraSyncProperties[enabled=" + enabled + ", peers=" + peers + "]";
  }

  private static void require(boolean condition, String message) {
    if (!condition) {
      throw new DefraException(ErrorCode.INVALID_CONFIG, message);
    }
  }
}
