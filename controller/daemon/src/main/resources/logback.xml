<configuration>
  <appender name="STDOUT" class="ch.qos.logback.core.ConsoleAppender">
    <!-- What a client sent must not look like a line of ours. -->
    <encoder>
      <pattern>%d{yyyy-MM-dd HH:mm:ss.SSS} %-5level %logger{0} %replace(%msg){'\p{Cntrl}', '?'}%n</pattern>
    </encoder>
  </appender>
  <!-- grpc-netty sets SO_KEEPALIVE on Unix sockets too and warns about it for every connection. -->
  <logger name="io.netty.bootstrap" level="ERROR"/>
  <!-- Warns of every resource that is not called v1, ours too. -->
  <logger name="io.fabric8.kubernetes.client.dsl.internal.VersionUsageUtils" level="ERROR"/>
  <logger name="org.eclipse.jetty" level="WARN"/>
  <logger name="io.javalin" level="WARN"/>
  <root level="INFO">
    <appender-ref ref="STDOUT"/>
  </root>
</configuration>
