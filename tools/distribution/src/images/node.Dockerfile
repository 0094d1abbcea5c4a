# A DefraDB node with the Java runtime of its package. Build: make dist images
FROM debian:13-slim AS base

# The container's user can read the files, whatever the umask of the clone.
FROM base AS files
COPY tools/distribution/src/images/defradb-health /files/bin/
COPY tools/distribution/target/defradb/ /files/lib/defradb/
RUN chmod -R a+rX,go-w /files

FROM base
RUN echo 'defradb:x:10001:10001::/home/defradb:/bin/sh' >>/etc/passwd && \
    echo 'defradb:x:10001:' >>/etc/group && \
    install -d -o 10001 -g 10001 -m 700 /var/lib/defradb && \
    install -d /home/defradb && \
    ln -s /var/lib/defradb /home/defradb/.defradb && \
    ln -s ../lib/defradb/bin/defradb /usr/bin/defradb
COPY --from=files /files/ /usr/
# Settings and the password of the keyring may come from a secret, a file with lines KEY=value.
ENV HOME=/home/defradb \
    DEFRA_API_ADDRESS=0.0.0.0:9181 \
    DEFRA_NET_P2PADDRESSES=/ip4/0.0.0.0/tcp/9171 \
    DEFRA_SECRETFILE=/run/secrets/defradb
# A number, because Kubernetes cannot tell from a name that the user is not root.
USER 10001:10001
WORKDIR /var/lib/defradb
VOLUME /var/lib/defradb
EXPOSE 9181 9171
HEALTHCHECK --interval=10s --timeout=5s --start-period=60s CMD ["defradb-health"]
ENTRYPOINT ["defradb"]
CMD ["start"]
