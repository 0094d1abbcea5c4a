<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.defradb</groupId>
    <artifactId>defradb-parent</artifactId>
    <version>0.4.0-SNAPSHOT</version>
    <relativePath>../../pom.xml</relativePath>
  </parent>

  <artifactId>simulation</artifactId>
  <name>DefraDB simulations</name>
  <description>Seeded runs of whole systems on a simulated network and clock.</description>

  <properties>
    <!-- Simulations need optimized code. With less inlining, compiling it takes less time. -->
    <argLine>-XX:+UseSerialGC -XX:InlineSmallCode=1000 -XX:MaxInlineLevel=9</argLine>
  </properties>

  <dependencies>
    <dependency>
      <groupId>io.defradb</groupId>
      <artifactId>defradb-fleet</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>io.defradb</groupId>
      <artifactId>defradb-core</artifactId>
      <type>test-jar</type>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>io.defradb</groupId>
      <artifactId>defradb-database</artifactId>
      <type>test-jar</type>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>io.defradb</groupId>
      <artifactId>defradb-libp2p</artifactId>
      <type>test-jar</type>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>io.defradb</groupId>
      <artifactId>defradb-replication</artifactId>
      <type>test-jar</type>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>io.defradb</groupId>
      <artifactId>defradb-fleet</artifactId>
      <type>test-jar</type>
      <scope>test</scope>
    </dependency>
    <dependency>
      <!-- The source connector reads the simulated hubs through the endpoints of the node. -->
      <groupId>io.defradb</groupId>
      <artifactId>defradb-node</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>io.defradb</groupId>
      <artifactId>connect-source</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>io.defradb</groupId>
      <artifactId>connect-iceberg</artifactId>
      <version>${project.version}</version>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.apache.kafka</groupId>
      <artifactId>connect-json</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.apache.kafka</groupId>
      <artifactId>connect-api</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>com.h2database</groupId>
      <artifactId>h2</artifactId>
      <version>${h2.version}</version>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.ow2.asm</groupId>
      <artifactId>asm-commons</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>ch.qos.logback</groupId>
      <artifactId>logback-classic</artifactId>
      <scope>test</scope>
    </dependency>
  </dependencies>
</project>
