# The MySQL tests on MySQL 9. Elsewhere they use MariaDB
databases
from_conda mysql-9 mysql-server=9.6 || return 0
PETREL_TEST_MYSQL_BINS=$work/mysql-9/bin PETREL_TEST_EXTENDED=1 PETREL_TEST_MONGODB_BIN= PETREL_REQUIRE_SERVICES= \
  tests 'tests on MySQL 9' $(grep -rl --include='*.test.ts' MYSQL_BINS test)
