import { describe, expect, test } from 'vitest'
import type { Pipeline } from '../../../nodes/pipeline/declaration/pipeline.ts'
import type { GatewayOptions } from '../../../nodes/pipeline/gateway/state.ts'
import type { World } from '../../../sim/world.ts'
import { gatewayOf, resultOf, upload, worldOf } from './support/world.ts'

interface Sale {
  readonly id: number
  readonly shop: string
}

const compare = (one: Sale, other: Sale): number => one.id - other.id || (one.shop < other.shop ? -1 : 1)

const listed: Pipeline = {
  name: 'listed',
  sources: [
    {
      name: 'sales',
      columns: [
        ['id', 'number'],
        ['shop', 'text'],
      ],
      read: ([id = '', shop = '']) => ({ id: Number(id), shop }),
    },
  ],
  stages: { sold: { kind: 'filter', from: 'sales', where: ({ id }: Sale) => id > 0 } },
  answers: {
    sales: { from: 'sold', compare, line: ({ id, shop }: Sale) => [String(id), shop] },
    refused: { from: 'refused', lines: (rows) => rows.map(() => []) },
  },
}

/** Unsorted, with duplicate ids and duplicate rows. */
const rows = Array.from({ length: 90 }, (_, place) => [String((place * 37) % 60), 'ab'[place % 2]!])
const sorted = rows
  .filter(([id]) => id !== '0')
  .sort(([id, shop], [other, otherShop]) => Number(id) - Number(other) || (shop! < otherShop! ? -1 : 1))

const listing = (options: Partial<GatewayOptions>, seed = 1): World =>
  worldOf([[upload(1, { sales: rows }, { rowsPerBatch: 5 })]], { pipeline: listed, seed, options })

describe('a sorted result', () => {
  test('is complete and ordered, however few rows fit in memory', () => {
    for (const rowsInMemory of [1, 7, 60, 1_000]) {
      const world = listing({ rowsInMemory, partLength: 50 })
      world.run(8_000)
      expect(world.findings).toEqual([])
      expect(resultOf(world, 'c1'), `${rowsInMemory} in memory`).toEqual({ sales: sorted, refused: [] })
      expect(world.node('gateway').disk.list('runs/')).toEqual([])
    }
  })

  test('stays exact when the gateway or client crashes, even during the download', () => {
    let runs = 0
    for (const node of ['gateway', 'c1'])
      for (let atMs = 20; atMs < 500; atMs += 30) {
        const world = listing({ rowsInMemory: 12, partLength: 100, journalBytes: 2_000 }, atMs)
        world.run(atMs)
        runs += [...gatewayOf(world).keeper.sessions.values()]
          .flatMap((session) => [...session.runs.values()])
          .flat().length
        world.inject({ kind: atMs % 20 === 0 ? 'kill' : 'power-loss', node, restartAfterMs: 30 })
        world.run(8_000)
        expect(world.findings).toEqual([])
        expect(resultOf(world, 'c1'), `${node} at ${atMs}`).toEqual({ sales: sorted, refused: [] })
        expect(world.node('gateway').disk.list('runs/')).toEqual([])
      }
    expect(runs).toBeGreaterThan(20)
  })
})
