import { readdirSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import * as fc from 'fast-check'
import { describe, expect, test } from 'vitest'
import { saveJourneys } from '../../../commands/record/journey-folder.ts'
import type { Journey, Row } from '../../../service-checks/journeys/format/journey.ts'
import { readJourneys } from '../../../service-checks/journeys/format/read.ts'
import { temporaryFolder } from '../../support/temp-folder.ts'

const journey = (title: string): Journey => ({
  version: 1,
  recording: 'tests',
  requests: [{ method: 'POST', path: '/notes', json: { title }, status: 200 }],
})

test.each([
  ['a complete recording replaces the earlier journeys', true, 1],
  ['an incomplete one keeps them', false, 3],
])('%s', (_, isComplete, files) => {
  const folder = temporaryFolder()
  saveJourneys(folder, 'tests', [journey('a'), journey('b')], true)
  saveJourneys(folder, 'tests', [journey('c')], isComplete)
  expect(readdirSync(folder)).toHaveLength(files)
})

test.each<[string, (text: string) => string, boolean]>([
  ['edited', (text) => text.replace('"a"', '"mine"'), true],
  ['written without a checksum', (text) => JSON.stringify({ ...JSON.parse(text), checksum: undefined }), true],
  [
    'only formatted',
    (text) => `\ufeff${JSON.stringify(JSON.parse(text), undefined, 4).replaceAll('\n', '\r\n')}`,
    false,
  ],
])('a journey that was %s is kept by the next recording unless it is as recorded', (_, change, survives) => {
  const folder = temporaryFolder()
  saveJourneys(folder, 'tests', [journey('a')], true)
  const [name] = readdirSync(folder)
  const changed = change(readFileSync(join(folder, name!), 'utf8'))
  writeFileSync(join(folder, name!), changed)
  const { edited } = saveJourneys(folder, 'tests', [journey('b')], true)
  const texts = readdirSync(folder).map((file) => readFileSync(join(folder, file), 'utf8'))
  expect([texts.includes(changed), edited]).toEqual([survives, survives ? [name] : []])
  expect(texts).toContainEqual(expect.stringContaining('"b"'))
})

describe('the rows that journeys share', () => {
  const towns = Array.from({ length: 500 }, (_, id) => ({ id, name: `Town ${id}` }))
  const withRows = (title: string, rows: readonly Row[]): Journey => ({
    ...journey(title),
    version: 2,
    fixtures: { postgres: { tables: { towns: rows } } },
  })
  const renaming = (changed: number): Journey =>
    withRows(
      `test ${changed}`,
      towns.map((town) => (town.id === changed ? { ...town, name: 'New' } : town)),
    )
  const rowsIn = (folder: string): unknown[] =>
    readJourneys(folder).map((file) => file.journey.fixtures!.postgres!.tables['towns'])
  const sizeOf = (folder: string): number =>
    readdirSync(folder, { recursive: true, encoding: 'utf8' })
      .filter((name) => name.includes('.'))
      .reduce((sum, name) => sum + statSync(join(folder, name)).size, 0)

  test('are stored and read once, so that size and memory follow the rows that changed', () => {
    const folder = temporaryFolder()
    saveJourneys(
      folder,
      'tests',
      Array.from({ length: 20 }, (_, index) => renaming(index)),
      true,
    )
    expect(sizeOf(folder)).toBeLessThan(2 * JSON.stringify(towns).length)
    expect(new Set(rowsIn(folder).flat()).size).toBe(towns.length + 20)
  })

  test('come back in their order, with their duplicates', async () => {
    const table = fc
      .array(fc.tuple(fc.nat(400), fc.nat(100)), { maxLength: 4 })
      .map((ranges) => ranges.flatMap(([start, count]) => towns.slice(start, start + count)))
    const property = fc.property(fc.array(table, { minLength: 1, maxLength: 3 }), (tables) => {
      const folder = temporaryFolder()
      saveJourneys(
        folder,
        'tests',
        tables.map((rows, index) => withRows(`test ${index}`, rows)),
        true,
      )
      const texts = (all: readonly unknown[]): string[] => all.map((rows) => JSON.stringify(rows)).sort()
      expect(texts(rowsIn(folder))).toEqual(texts(tables))
    })
    await fc.assert(property, { seed: 1, numRuns: 20 })
  })

  test('stay as long as any journey uses them', () => {
    const folder = temporaryFolder()
    saveJourneys(folder, 'tests', [renaming(1), renaming(2)], true)
    const name = readdirSync(folder).find((one) => one.endsWith('.json'))
    writeFileSync(
      join(folder, 'mine.json'),
      readFileSync(join(folder, name!), 'utf8').replace('"recording": "tests",', ''),
    )
    saveJourneys(folder, 'tests', [journey('a')], true)
    expect(readJourneys(join(folder, 'mine.json'))[0]!.journey.fixtures!.postgres!.tables['towns']).toHaveLength(
      towns.length,
    )
    rmSync(join(folder, 'mine.json'))
    saveJourneys(folder, 'tests', [journey('a')], true)
    expect(readdirSync(folder)).toHaveLength(1)
  })

  test('are neither overwritten nor removed once they have been edited', () => {
    const folder = temporaryFolder()
    saveJourneys(folder, 'tests', [renaming(1), renaming(2)], true)
    const file = join(folder, 'tables', readdirSync(join(folder, 'tables'))[0]!)
    writeFileSync(file, readFileSync(file, 'utf8').replace('Town 7', 'Mine'))
    saveJourneys(folder, 'tests', [renaming(1), renaming(2)], true)
    saveJourneys(folder, 'tests', [journey('a')], true)
    expect(readFileSync(file, 'utf8')).toContain('Mine')
  })

  test('are missed with their cause, and the next recording replaces their journeys', () => {
    const folder = temporaryFolder()
    saveJourneys(folder, 'tests', [renaming(1), renaming(2)], true)
    const [file] = readdirSync(join(folder, 'tables'))
    writeFileSync(join(folder, 'tables', file!), '{}\r\n')
    expect(() => readJourneys(folder)).toThrow('that file has lines 1 to 1')
    rmSync(join(folder, 'tables'), { recursive: true })
    expect(() => readJourneys(folder)).toThrow('Commit the folder "tables" with the journeys')
    saveJourneys(folder, 'tests', [renaming(3)], true)
    expect(rowsIn(folder)).toHaveLength(1)
  })
})
