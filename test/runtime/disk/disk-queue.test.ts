import * as fc from 'fast-check'
import { expect, test } from 'vitest'
import { type DiskOperation, pathsAfter, readThrough } from '../../../runtime/disk/disk-queue.ts'
import { MemoryDisk } from '../../nodes/support/memory-disk.ts'

const path = fc.constantFrom('a', 'b', 'c')
const operation: fc.Arbitrary<DiskOperation> = fc.oneof(
  fc.record({
    kind: fc.constant('write' as const),
    path,
    offset: fc.nat(6),
    bytes: fc.uint8Array({ minLength: 1, maxLength: 4 }),
    append: fc.constant(false),
  }),
  fc.record({ kind: fc.constant('truncate' as const), path, length: fc.nat(6) }),
  fc.record({ kind: fc.constant('rename' as const), path, to: path }),
  fc.record({ kind: fc.constant('remove' as const), path }),
)

/** Applies an operation to a reference disk, which rejects changes to missing files. */
function perform(disk: MemoryDisk, change: DiskOperation): void {
  if (change.kind === 'write') disk.write(change.path, change.offset, change.bytes)
  else if (change.kind === 'truncate') disk.truncate(change.path, change.length)
  else if (change.kind === 'rename') disk.rename(change.path, change.to)
  else disk.remove(change.path)
}

test('reads reflect all queued operations', async () => {
  await fc.assert(
    fc.property(fc.array(operation, { maxLength: 12 }), (wanted) => {
      const before = new MemoryDisk(new Map([['a', Uint8Array.of(1, 2, 3)]]))
      const after = new MemoryDisk(before.files)
      const waiting = wanted.filter((change) => {
        const isPossible = change.kind === 'write' || after.files.has(change.path)
        const isIdle = change.kind === 'rename' && change.path === change.to
        const isLonger = change.kind === 'truncate' && change.length > (after.files.get(change.path)?.length ?? 0)
        if (!isPossible || isIdle || isLonger) return false
        perform(after, change)
        return true
      })
      for (const name of ['a', 'b', 'c']) {
        expect(readThrough(name, waiting, (one) => before.read(one))).toEqual(after.read(name))
      }
      expect([...pathsAfter(new Set(before.list()), waiting)].sort()).toEqual(after.list())
    }),
    { seed: 1, numRuns: 1_000 },
  )
})
