package io.defradb.embedded.sync;

import io.defradb.api.PublicApi;
import io.defradb.multiformats.Bytes;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * The settings that a {@link SyncBuilder} has collected, for the implementation of sync.
 *
 * @param peers addresses of the named peers
 * @param listenAddresses none = the database only dials
 * @param admitted IDs of further peers that may sync; {@link #EVERY_PEER} = all
 * @param hasDiscovery whether peers in the local network are searched
 * @param pushed filters as JSON, by the name of the collection; {@code {}} = all documents
 * @param pulled filters in the same form as {@code pushed}
 * @param hasKeyExchange whether the keys of encrypted documents are requested and sent
 * @param movesDocuments whether any documents may move to a peer's collection of the same name
 * @param peerKey {@code null} = the key that is stored in the database
 * @param joinToken the secret token of an invitation to a fleet; {@code null} = none
 */
@PublicApi
public record SyncSettings(
    List<String> peers,
    List<String> listenAddresses,
    List<String> admitted,
    boolean hasDiscovery,
    Map<String, String> pushed,
    Map<String, String> pulled,
    boolean hasKeyExchange,
    boolean movesDocuments,
    @Nullable Bytes peerKey,
    @Nullable String joinToken) {
  /** Stands for the IDs of all peers. */
  public static final String EVERY_PEER = "*";

  public SyncSettings {
    admitted = List.copyOf(admitted);
    peers = List.copyOf(peers);
    listenAddresses = List.copyOf(listenAddresses);
    pushed = Map.copyOf(pushed);
    pulled = Map.copyOf(pulled);
  }

  /** Returns the names of all pushed or pulled collections, sorted. */
  public List<String> collections() {
    var names = new TreeSet<>(pushed.keySet());
    names.addAll(pulled.keySet());
    return List.copyOf(names);
  }

  /** Omits the key, the token and the values in filters. */
  @Override
  public String toString() {
    return "SyncSettings[peers=" + peers + ", collections=" + collections() + "]";
  }
}
