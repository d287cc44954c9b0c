import * as fc from 'fast-check'
import { describe, expect, test } from 'vitest'
import { SimulatedDisk } from '../../../sim/node/disk.ts'
import { bytes, filesOf } from '../support/world.ts'

/** A standalone disk that executes every write immediately. */
function plainDisk(): SimulatedDisk {
  const disk: SimulatedDisk = new SimulatedDisk(undefined, {
    gate: () => {},
    wrote: () => disk.carryOut(),
    synced: () => {},
    misdirected: () => {},
  })
  return disk
}

function syncFile(disk: SimulatedDisk, path?: string): void {
  disk.completeFileSync(disk.beginFileSync(path))
}

/** The model of a file: its current content and the content that survives a power loss. */
interface Content {
  now: string
  durable: string
}

const path = fc.constantFrom('a', 'b', 'c')
const anyOperation = fc.oneof(
  fc.record({ op: fc.constant('append' as const), path, text: fc.constantFrom('x', 'yy', 'zzz') }),
  fc.record({ op: fc.constant('truncate' as const), path }),
  fc.record({ op: fc.constant('rename' as const), path, to: path }),
  fc.record({ op: fc.constant('remove' as const), path }),
  fc.record({ op: fc.constant('sync' as const), path }),
  fc.record({ op: fc.constant('sync names' as const), path }),
)

describe('syncing one file', () => {
  test('persists its content and the names of all files', async () => {
    await fc.assert(
      fc.property(fc.array(anyOperation, { maxLength: 30 }), (operations) => {
        const disk = plainDisk()
        const names = new Map<string, Content>()
        let durableNames = new Map<string, Content>()
        for (const each of operations) {
          const file = names.get(each.path)
          if (each.op === 'append') {
            disk.append(each.path, bytes(each.text))
            if (file === undefined) names.set(each.path, { now: each.text, durable: '' })
            else file.now += each.text
            continue
          }
          if (file === undefined) continue
          if (each.op === 'truncate') {
            disk.truncate(each.path, 1)
            file.now = file.now.slice(0, 1)
          } else if (each.op === 'remove') {
            disk.remove(each.path)
            names.delete(each.path)
          } else if (each.op === 'rename') {
            disk.rename(each.path, each.to)
            names.delete(each.path)
            names.set(each.to, file)
          } else {
            syncFile(disk, each.op === 'sync' ? each.path : undefined)
            if (each.op === 'sync') file.durable = file.now
            durableNames = new Map(names)
          }
        }
        disk.losePower(() => 'lost')
        const expected = [...durableNames].map(([name, { durable }]) => [name, durable])
        expect(filesOf(disk)).toEqual(Object.fromEntries(expected.sort()))
      }),
      { seed: 7, numRuns: 2000 },
    )
  })

  test('persists the name but not the content of another new file', () => {
    const disk = plainDisk()
    disk.append('log', bytes('entry'))
    disk.append('other', bytes('unsynced'))
    syncFile(disk, 'log')
    disk.losePower(() => 'lost')
    expect(filesOf(disk)).toEqual({ log: 'entry', other: '' })
  })

  test('covers only the writes made before the sync started', () => {
    const disk = plainDisk()
    disk.append('log', bytes('before'))
    const sync = disk.beginFileSync('log')
    disk.append('log', bytes(' and after'))
    disk.completeFileSync(sync)
    disk.losePower(() => 'lost')
    expect(filesOf(disk)).toEqual({ log: 'before' })
  })
})
