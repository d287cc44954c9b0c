# The system tests that .ci/run shortens, with all their cases
services
PETREL_TEST_EXTENDED=1 tests 'full-size system tests' --project system --project system-alone $(grep -rl 'support/extended.ts' test)
