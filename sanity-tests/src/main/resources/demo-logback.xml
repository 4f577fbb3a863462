<configuration>
  <appender name="STDERR" class="ch.qos.logback.core.ConsoleAppender">
    <target>System.err</target>
    <encoder>
      <pattern>%d %-5level %logger{0} %msg%n</pattern>
    </encoder>
  </appender>
  <logger name="io.netty" level="ERROR"/>
  <logger name="com.azure" level="OFF"/>
  <root level="WARN">
    <appender-ref ref="STDERR"/>
  </root>
</configuration>
