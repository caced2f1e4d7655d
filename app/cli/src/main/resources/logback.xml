<configuration>
  <!-- Says nothing about itself, such as that a program around this one has a file of this name too. -->
  <statusListener class="ch.qos.logback.core.status.NopStatusListener"/>
  <conversionRule conversionWord="hide" converterClass="io.millrace.app.command.HidingConverter"/>
  <!-- Libraries are silent. -Dmillrace.log=DEBUG changes it. -->
  <appender name="stderr" class="ch.qos.logback.core.ConsoleAppender">
    <target>System.err</target>
    <encoder>
      <pattern>%hide(%d{HH:mm:ss.SSS} %-5level %logger{30} - %msg%n%ex)</pattern>
    </encoder>
  </appender>
  <!-- What these log is written for whoever runs the program: what is waited for, what was lost, what is started anew. -->
  <appender name="notices" class="ch.qos.logback.core.ConsoleAppender">
    <target>System.err</target>
    <encoder>
      <pattern>%hide(%msg%n%nopex)</pattern>
    </encoder>
  </appender>
  <logger name="io.millrace.connect" level="INFO" additivity="false"><appender-ref ref="notices"/></logger>
  <logger name="io.millrace.engine" level="INFO" additivity="false"><appender-ref ref="notices"/></logger>
  <logger name="io.millrace.backbone" level="INFO" additivity="false"><appender-ref ref="notices"/></logger>
  <logger name="io.millrace.serve.alert" level="INFO" additivity="false"><appender-ref ref="notices"/></logger>
  <logger name="io.millrace.serve.log.FollowedTables" level="WARN" additivity="false"><appender-ref ref="notices"/></logger>
  <logger name="io.millrace.app.pipeline.ReplayHolds" level="WARN" additivity="false"><appender-ref ref="notices"/></logger>
  <logger name="io.millrace.sql" level="INFO" additivity="false"><appender-ref ref="notices"/></logger>
  <!-- An exception that ends a thread is a defect: it is always shown, with its stack trace. -->
  <logger name="io.millrace.base.Threads" level="ERROR"/>
  <!-- A request that fails unexpectedly tells its client that the log says why. -->
  <logger name="io.millrace.serve.http" level="WARN"/>
  <logger name="io.millrace.registry" level="WARN"/>
  <logger name="io.millrace.access" level="WARN"/>
  <root level="${millrace.log:-OFF}">
    <appender-ref ref="stderr"/>
  </root>
</configuration>
