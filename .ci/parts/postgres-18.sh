# The PostgreSQL tests on version 18
databases
from_conda postgres-18 postgresql=18 || return 0
PETREL_TEST_POSTGRES_BINS=$work/postgres-18/bin tests 'tests on PostgreSQL 18' --project slow $(grep -rl POSTGRES_BINS test)
