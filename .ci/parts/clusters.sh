# The system tests that .ci/run shortens, with all their cases
# Slices: 1 2 3
services
PETREL_TEST_EXTENDED=1 tests 'full-size system tests' --project system --project system-alone --shard "$slice/3" $(grep -rl 'support/extended.ts' test)
