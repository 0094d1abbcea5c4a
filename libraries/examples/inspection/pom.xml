<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion>
  <groupId>com.example</groupId>
  <artifactId>inspection</artifactId>
  <version>1</version>

  <properties>
    <defradb.version>0.5.0-SNAPSHOT</defradb.version>
    <maven.compiler.release>25</maven.compiler.release>
    <project.build.sourceEncoding>UTF-8</project.build.sourceEncoding>
  </properties>

  <repositories>
    <!-- mvn package -Ddefradb.repo=FOLDER, with the folder of the unpacked Maven zip -->
    <repository>
      <id>defradb</id>
      <url>file://${defradb.repo}</url>
    </repository>
  </repositories>

  <dependencies>
    <dependency>
      <groupId>io.defradb</groupId>
      <artifactId>defradb-replication</artifactId>
      <version>${defradb.version}</version>
    </dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <!-- Copies the libraries to target/dependency, for the class path of Inspections. -->
        <artifactId>maven-dependency-plugin</artifactId>
        <version>3.11.0</version>
        <executions>
          <execution>
            <phase>package</phase>
            <goals>
              <goal>copy-dependencies</goal>
            </goals>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>
</project>
