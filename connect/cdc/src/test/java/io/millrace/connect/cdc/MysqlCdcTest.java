package io.millrace.connect.cdc;

import io.millrace.testkit.MariaDbServer;

/** MySQL. */
class MysqlCdcTest extends BinaryLogCases {
    @Override
    MariaDbServer startDatabase() throws Exception {
        return MariaDbServer.startMySql();
    }
}
