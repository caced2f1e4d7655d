TEST 'a login after five wrong passwords is a break-in';
INSERT INTO auth_log VALUES
  (1, '2017-03-30 10:00:00', 'host sshd[1]: Failed password for root from 192.0.2.1 port 1 ssh2'),
  (2, '2017-03-30 10:00:10', 'host sshd[1]: message repeated 4 times: [ Failed password for root from 192.0.2.1 port 1 ssh2]'),
  (3, '2017-03-30 10:00:20', 'host sshd[2]: Failed password for ubuntu from 192.0.2.2 port 2 ssh2'),
  (4, '2017-03-30 10:00:30', 'host sshd[1]: Accepted password for root from 192.0.2.1 port 1 ssh2'),
  (5, '2017-03-30 10:00:40', 'host sshd[2]: Accepted password for ubuntu from 192.0.2.2 port 2 ssh2');
ADVANCE WATERMARK TO '2017-03-30 10:01:00';
EXPECT break_ins (address, account, failures) VALUES ('192.0.2.1', 'root', 5);
EXPECT addresses (address, failures, logins) VALUES ('192.0.2.1', 5, 1), ('192.0.2.2', 1, 1);

TEST 'three accounts from one address are a scan';
INSERT INTO auth_log VALUES
  (1, '2017-03-30 10:00:00', 'host sshd[1]: Failed password for invalid user admin from 192.0.2.1 port 1 ssh2'),
  (2, '2017-03-30 10:00:10', 'host sshd[1]: Failed password for invalid user pi from 192.0.2.1 port 1 ssh2'),
  (3, '2017-03-30 10:00:20', 'host sshd[1]: Failed password for root from 192.0.2.1 port 1 ssh2');
ADVANCE WATERMARK TO '2017-03-30 10:01:00';
EXPECT account_scans (address, accounts) VALUES ('192.0.2.1', 'admin, pi, root');
