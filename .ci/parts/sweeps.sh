# The unit and slow tests that .ci/run shortens, with all their seeds and cases
services
PETREL_TEST_EXTENDED=1 tests 'full-size tests' --project unit --project slow $(grep -rl 'support/extended.ts' test)
