<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <!-- Spring Boot 3.5 works, too. -->
    <groupId>org.springframework.boot</groupId>
    <artifactId>spring-boot-starter-parent</artifactId>
    <version>4.2.1</version>
    <relativePath/>
  </parent>
  <groupId>com.example</groupId>
  <artifactId>inspection-spring</artifactId>
  <version>1</version>

  <properties>
    <defradb.version>0.5.0-SNAPSHOT</defradb.version>
    <java.version>25</java.version>
    <argLine>--enable-native-access=ALL-UNNAMED</argLine>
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
      <artifactId>defradb-spring-boot-starter</artifactId>
      <version>${defradb.version}</version>
    </dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <!-- DEFRADB_SYNC_PEERS=ADDRESS java -jar target/inspection-spring-1.jar -->
        <groupId>org.springframework.boot</groupId>
        <artifactId>spring-boot-maven-plugin</artifactId>
      </plugin>
      <plugin>
        <artifactId>maven-jar-plugin</artifactId>
        <configuration>
          <archive>
            <manifestEntries>
              <Enable-Native-Access>ALL-UNNAMED</Enable-Native-Access>
            </manifestEntries>
          </archive>
        </configuration>
      </plugin>
    </plugins>
  </build>
</project>
