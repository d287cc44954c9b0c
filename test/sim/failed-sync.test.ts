import { expect, test } from 'vitest'
import { appendRecord, openJournal, syncJournal } from '../../nodes/storage/journal.ts'
import type { AnyMachine, Context } from '../../sim/machine/machine.ts'
import { World } from '../../sim/world.ts'

const LONG = 'x'.repeat(5_000)

/** The first sync fails. Returns the machine's state after its restart, and again after a later power loss. */
function afterFailedSync(machine: () => AnyMachine): readonly unknown[] {
  const world = new World({
    seed: 1,
    protocol: {},
    network: { latencyMs: [1, 1], loss: 0, duplication: 0 },
    syncMs: [10, 10],
    nodes: [{ id: 'n1', role: 'server', machine }],
  })
  world.run(5)
  world.inject({ kind: 'disk-error', node: 'n1', probability: 1, forMs: 10, restartAfterMs: 10 })
  world.run(100)
  expect(world.effects.get('disk-error')).toBe(1)
  const restarted = structuredClone(world.state('n1'))
  world.inject({ kind: 'power-loss', node: 'n1', restartAfterMs: 10 })
  world.run(200)
  return [restarted, world.state('n1')]
}

function fileKeeper(writesAgain: boolean): AnyMachine {
  return {
    start: ({ disk }: Context<never, never>) => {
      const found = disk.read('file')
      if (found === undefined) disk.append('file', Uint8Array.of(7))
      else if (writesAgain) disk.write('file', 0, found)
      disk.sync()
      return { byte: found?.[0] }
    },
    onMessage: () => {},
  }
}

test('data whose sync has failed stays readable, but a second sync does not make it durable', () => {
  expect(afterFailedSync(() => fileKeeper(false))).toEqual([{ byte: 7 }, { byte: 0 }])
})

test('such data is durable once it has been written again', () => {
  expect(afterFailedSync(() => fileKeeper(true))).toEqual([{ byte: 7 }, { byte: 7 }])
})

test('the records that a journal recovers after a failed sync survive a power loss', () => {
  const journalist = (): AnyMachine => ({
    start: ({ disk }: Context<never, never>) => {
      const { journal, records } = openJournal(disk, 'log')
      appendRecord(journal, disk, records.length === 0 ? LONG : 'later')
      syncJournal(journal, disk)
      return { records }
    },
    onMessage: () => {},
  })
  expect(afterFailedSync(journalist)).toEqual([{ records: [LONG] }, { records: [LONG, 'later'] }])
})
