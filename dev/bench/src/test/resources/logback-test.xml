<configuration>
  <!-- Libraries are silent: what a person has to know is said by the program itself. -Dmillrace.log=DEBUG changes it. -->
  <appender name="stderr" class="ch.qos.logback.core.ConsoleAppender">
    <target>System.err</target>
    <encoder>
      <pattern>%d{HH:mm:ss.SSS} %-5level %logger{30} - %msg%n</pattern>
    </encoder>
  </appender>
  <root level="${millrace.log:-OFF}">
    <appender-ref ref="stderr"/>
  </root>
</configuration>
