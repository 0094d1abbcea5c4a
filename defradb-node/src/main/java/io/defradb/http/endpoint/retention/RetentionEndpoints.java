package io.defradb.http.endpoint.retention;

import com.fasterxml.jackson.annotation.JsonUnwrapped;
import io.defradb.acp.NodeAccess.Permission;
import io.defradb.db.Transaction;
import io.defradb.db.policy.RetentionPolicy;
import io.defradb.db.retention.Retention;
import io.defradb.db.retention.StorageReport;
import io.defradb.db.retention.policy.PolicyJson;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.http.Endpoint;
import io.defradb.http.HttpCall;
import io.defradb.http.Method;
import io.defradb.http.Operation;
import io.defradb.http.Response;
import io.defradb.http.endpoint.SeparateEndpoint;
import io.defradb.replication.Replication;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Semaphore;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Defines the endpoints that bound and report a node's disk space. */
public final class RetentionEndpoints {
  /** Limits the workers that scan the store or wait for keepers. */
  private static final int RUNNING_MAX = 3;

  private static final String PATH = "/retention/{name}";

  private final Supplier<Retention> retention;
  private final @Nullable Replication replication;
  private final Semaphore running = new Semaphore(RUNNING_MAX);

  private record Storage(long storeBytes, long reclaimableBytes, List<Usage> collections) {}

  private record Usage(@JsonUnwrapped StorageReport.Usage parts, long totalBytes) {}

  private record Truncated(long count) {}

  /** {@code replication} is null without peers. */
  public RetentionEndpoints(Supplier<Retention> retention, @Nullable Replication replication) {
    this.retention = retention;
    this.replication = replication;
  }

  public List<Endpoint> all() {
    return List.of(
        slow(
            read(
                    "/retention",
                    "retention_status",
                    "Show what retention policies remove, and what waits")
                .query("collection", "Only this collection")
                .answersListOf(RetentionStatusBody.class),
            this::status),
        slow(
            change(
                    Method.PUT,
                    PATH,
                    "retention_set",
                    "Replace the retention policy of a collection")
                .queryFlag("dry_run", "Only show what the policy would remove")
                .jsonBody(PolicyJson.class)
                .answers(RetentionStatusBody.class),
            this::set),
        new SeparateEndpoint(
            change(
                Method.DELETE,
                PATH,
                "retention_delete",
                "Remove the retention policy of a collection"),
            this::delete),
        slow(
            read("/storage", "storage_report", "Show the disk space of each collection")
                .answers(Storage.class),
            this::storage),
        slow(
            change(
                    Method.POST,
                    "/collections/{name}/truncate",
                    "collection_truncate",
                    "Remove all documents of a collection from this node only")
                .queryFlag("force", "Also remove documents that peers or consumers still need")
                .answers(Truncated.class),
            this::truncate));
  }

  private static Operation read(String path, String id, String summary) {
    return Operation.guarded(Permission.PEER_READ, Method.GET, path, id, "retention", summary)
        .codedErrors();
  }

  private static Operation change(Method method, String path, String id, String summary) {
    return Operation.guarded(Permission.SCHEMA_CHANGE, method, path, id, "retention", summary)
        .pathParameter("name", "Collection name")
        .codedErrors();
  }

  private SeparateEndpoint slow(Operation operation, Function<HttpCall, Response> handler) {
    return new SeparateEndpoint(
        operation,
        call -> {
          if (!running.tryAcquire()) {
            throw new DefraException(
                ErrorCode.BUSY, "too many retention requests are running, try again");
          }
          try {
            return handler.apply(call);
          } finally {
            running.release();
          }
        });
  }

  private Response status(HttpCall call) {
    String only = call.query("collection");
    List<RetentionStatusBody> all = new ArrayList<>();
    for (String name : only == null ? retention.get().policies().keySet() : Set.of(only)) {
      if (only != null) {
        requireGranted(call, Permission.PEER_READ, name);
      } else if (call.isWithheld(Permission.PEER_READ, isProtected(name))) {
        continue;
      }
      retention.get().status(name).map(RetentionStatusBody::of).ifPresent(all::add);
    }
    return Response.json(all);
  }

  private Response set(HttpCall call) {
    String name = call.pathParameter("name");
    requireGranted(call, Permission.SCHEMA_CHANGE, name);
    boolean isDryRun = call.queryFlag("dry_run");
    RetentionPolicy policy = PolicyBody.read(call.bodyJson(), replication);

    if (!isDryRun) {
      retention.get().set(name, policy);
    }
    return Response.json(RetentionStatusBody.of(retention.get().preview(name, policy)));
  }

  private Response delete(HttpCall call) {
    requireGranted(call, Permission.SCHEMA_CHANGE, call.pathParameter("name"));
    retention.get().set(call.pathParameter("name"), null);
    return Response.empty();
  }

  /** A policy counts and removes the documents of all owners. */
  private static void requireGranted(HttpCall call, Permission permission, String collection) {
    call.requireGranted(permission, isProtected(collection), "retention of a protected collection");
  }

  private static Predicate<Transaction> isProtected(String collection) {
    return transaction -> transaction.catalog().requireByName(collection).policy() != null;
  }

  /** The sizes show the lengths of protected values, and when they change. */
  private Response storage(HttpCall call) {
    call.requireGranted(
        Permission.PEER_READ,
        transaction -> transaction.catalog().hasFieldPolicies(),
        "the storage report of a node with protected fields");
    StorageReport report = retention.get().storage();
    List<Usage> usages =
        report.collections().stream().map(it -> new Usage(it, it.totalBytes())).toList();
    return Response.json(new Storage(report.storeBytes(), report.reclaimableBytes(), usages));
  }

  private Response truncate(HttpCall call) {
    long count =
        retention
            .get()
            .truncate(call.pathParameter("name"), call.principal(), call.queryFlag("force"));
    return Response.json(new Truncated(count));
  }
}
