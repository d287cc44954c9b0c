# The PostgreSQL tests on version 18
databases
from_conda postgres-18 postgresql=18 || return 0
PETREL_TEST_POSTGRES_BINS=$work/postgres-18/bin tests 'tests on PostgreSQL 18' --project slow \
  test/stores/{databases/postgres,databases/replication,hermitage/hermitage}.slow.test.ts
PETREL_TEST_POSTGRES_BINS=$work/postgres-18/bin tests 'checkOperations on PostgreSQL 18' --project slow \
  test/service-checks/search/stores.slow.test.ts -t 'the example'
