# The files named *.extended.test.ts
services
PETREL_TEST_EXTENDED=1 tests 'long tests' --project extended
