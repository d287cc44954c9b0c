# The database tests, with compiler warnings as errors and a trap at undefined behaviour in the C code
databases
# The sanitizer's runtime cannot start before libc, as the library for threaded servers does.
local -x PETREL_TEST_CFLAGS='-Werror -fsanitize=undefined -fsanitize-undefined-trap-on-error'
tests 'database tests with UBSan' --project slow test/stores/databases/{postgres,redis,mysql,mongodb}.slow.test.ts
sqlite --ignore-scripts better-sqlite3@13.2.0
