<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.defradb</groupId>
    <artifactId>defradb-parent</artifactId>
    <version>0.5.0-SNAPSHOT</version>
    <relativePath>../../pom.xml</relativePath>
  </parent>

  <artifactId>defradb-junit</artifactId>
  <name>DefraDB for JUnit</name>
  <description>A JUnit extension that runs a node for the tests of a program.</description>

  <properties>
    <module.name>defradb.junit</module.name>
  </properties>

  <dependencies>
    <dependency>
      <groupId>io.defradb</groupId>
      <artifactId>defradb-client</artifactId>
    </dependency>
    <dependency>
      <groupId>io.defradb</groupId>
      <artifactId>defradb-node</artifactId>
      <exclusions>
        <exclusion>
          <!-- Only the command line needs it. Projects choose their own logging backend. -->
          <groupId>ch.qos.logback</groupId>
          <artifactId>*</artifactId>
        </exclusion>
      </exclusions>
    </dependency>
    <dependency>
      <!-- Projects bring their own, JUnit 5 or 6. -->
      <groupId>org.junit.jupiter</groupId>
      <artifactId>junit-jupiter-api</artifactId>
      <scope>provided</scope>
    </dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-source-plugin</artifactId>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-javadoc-plugin</artifactId>
      </plugin>
    </plugins>
  </build>
</project>
