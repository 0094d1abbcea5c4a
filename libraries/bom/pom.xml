<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <!-- Without the parent, whose versions of other libraries are no concern of those who import this. -->
  <groupId>io.defradb</groupId>
  <artifactId>defradb-bom</artifactId>
  <version>0.2.0-SNAPSHOT</version>
  <packaging>pom</packaging>
  <name>DefraDB versions</name>
  <description>One version for all DefraDB libraries of a project.</description>

  <dependencyManagement>
    <dependencies>
      <dependency>
        <groupId>io.defradb</groupId>
        <artifactId>defradb-core</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.defradb</groupId>
        <artifactId>defradb-libp2p</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.defradb</groupId>
        <artifactId>defradb-database</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.defradb</groupId>
        <artifactId>defradb-replication</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.defradb</groupId>
        <artifactId>defradb-objects</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.defradb</groupId>
        <artifactId>defradb-client</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.defradb</groupId>
        <artifactId>defradb-node</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.defradb</groupId>
        <artifactId>defradb-junit</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.defradb</groupId>
        <artifactId>defradb-spring-boot-starter</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.defradb</groupId>
        <artifactId>connect-settings</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.defradb</groupId>
        <artifactId>connect-source</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.defradb</groupId>
        <artifactId>connect-sink</artifactId>
        <version>${project.version}</version>
      </dependency>
    </dependencies>
  </dependencyManagement>
</project>
