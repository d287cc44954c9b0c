# The files named *.extended.test.ts
# Slices: 1 2 3 4
services
histories
PETREL_TEST_EXTENDED=1 tests 'long tests' --project extended --shard "$slice/4"
