package io.millrace.connect.cdc;

import io.millrace.testkit.MariaDbServer;

/** MariaDB. */
class MariaDbCdcTest extends BinaryLogCases {
    @Override
    MariaDbServer startDatabase() throws Exception {
        return MariaDbServer.start("--log-bin=log", "--binlog-format=ROW", "--binlog-row-image=FULL", "--server-id=1");
    }
}
