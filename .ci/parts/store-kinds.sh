# petrel test with a race in each kind of state of the newest servers, and on the oldest supported servers
# Slices: newest oldest others
databases
local servers=$work/kinds-$slice mysql=$PETREL_TEST_MYSQL_BINS mongodb=$PETREL_TEST_MONGODB_BIN redis=$PETREL_TEST_NEW_REDIS_BIN
case $slice in
  newest)
    from_conda "kinds-$slice-postgres" postgresql=18 postgis pgvector || return 0
    from_conda mysql-9 mysql-server=9.6 || return 0
    mysql=$work/mysql-9/bin
    ;;
  oldest)
    from_conda "kinds-$slice-postgres" postgresql=14 || return 0
    from_conda "kinds-$slice-mysql" mysql-server=8.0 || return 0
    from_conda "kinds-$slice-mongodb" mongodb=6.0 || return 0
    mysql=$servers-mysql/bin mongodb=$servers-mongodb/bin redis=$PETREL_TEST_REDIS_BIN
    ;;
  others) from_conda "kinds-$slice-postgres" postgresql=13 || return 0 ;;
esac
PETREL_TEST_EXTENDED=1 PETREL_TEST_SERVERS=$slice \
  PETREL_POSTGRES_BIN=$servers-postgres/bin PETREL_TEST_POSTGRES_BINS=$servers-postgres/bin \
  PETREL_TEST_MYSQL_BINS=$mysql PETREL_TEST_MONGODB_BIN=$mongodb PETREL_TEST_NEW_REDIS_BIN=$redis \
  tests "kinds of state, $slice" test/service-checks/in-suite/kinds.extended.test.ts
