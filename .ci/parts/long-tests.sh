# The files named *.extended.test.ts
# Slices: 1 2 3 4 offers cache-agreement
services
histories
# Each of the named files takes as long as a whole numbered slice.
local selection=("/$slice.extended")
[[ $slice != [0-9] ]] || selection=(--shard "$slice/4" --exclude '**/{offers,cache-agreement}.extended.test.ts')
PETREL_TEST_EXTENDED=1 tests 'long tests' --project extended "${selection[@]}"
