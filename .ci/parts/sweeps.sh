# The unit and slow tests that .ci/run shortens, with all their seeds and cases
# Slices: 1 2 3 4 5 6 7 8
services
PETREL_TEST_EXTENDED=1 tests 'full-size tests' --project unit --project heavy --project slow --shard "$slice/8" $(grep -rl 'support/extended.ts' test)
