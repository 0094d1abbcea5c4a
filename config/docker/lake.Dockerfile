# The writer of the lake, and SQL over it. Build: docker compose build lake
FROM eclipse-temurin:25.0.3_9-jre AS base

# The container's user can read the files, whatever the umask of the clone.
FROM base AS files
COPY streams-examples/lake/target/lake-example.jar /files/lake/
COPY streams-examples/lake/target/lib/ /files/lake/lib/
RUN chmod -R a+rX,go-w /files

FROM base
RUN useradd --create-home lake && mkdir /lake && chown lake:lake /lake
COPY --from=files /files/ /opt/
USER lake
ENTRYPOINT ["java", "-Xmx256m", "--enable-native-access=ALL-UNNAMED", "--sun-misc-unsafe-memory-access=allow", "-cp", "/opt/lake/lake-example.jar:/opt/lake/lib/*", "io.defradb.lake.LakeCommand"]
CMD ["write", "--brokers", "kafka:9093", "--dir", "/lake"]
