<configuration>
  <appender name="err" class="ch.qos.logback.core.ConsoleAppender">
    <target>System.err</target>
    <encoder>
      <pattern>%d{ISO8601} %-5level %msg%n</pattern>
    </encoder>
  </appender>
  <logger name="io.defradb.compare" level="info"/>
  <logger name="io.defradb" level="warn"/>
  <root level="error">
    <appender-ref ref="err"/>
  </root>
</configuration>
