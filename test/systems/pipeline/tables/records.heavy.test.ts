import { parse } from 'csv-parse/sync'
import * as fc from 'fast-check'
import { describe, expect, test } from 'vitest'
import { readRecords } from '../../../../systems/pipeline/tables/records.ts'

async function cellsOf(chunks: readonly Buffer[], separator = ',', lineEnd = '\n'): Promise<unknown[]> {
  const text = (async function* () {
    yield* chunks
  })()
  const records: unknown[] = []
  for await (const rows of readRecords(text, { separator, line: 1, offset: 0, lineEnd })) records.push(...rows)
  return records
}

function cut(text: Buffer, places: readonly number[]): readonly Buffer[] {
  const ends = [...places.map((place) => place % (text.length + 1)), text.length].sort((one, other) => one - other)
  return ends.map((end, place) => text.subarray(ends[place - 1] ?? 0, end))
}

const SEPARATORS = [',', ';', '\t', '|']
const plain = fc.string({ unit: fc.constantFrom('a', '7', ' ', '.', 'é', '😀', '\u00a0', '\u3000'), maxLength: 6 })
const quoted = fc
  .string({ unit: fc.constantFrom('a', '"', ',', ';', ' ', '\n', '\r', 'é'), maxLength: 6 })
  .map((text) => `"${text.replaceAll('"', '""')}"`)
const row = fc.oneof(
  { weight: 3, arbitrary: fc.array(plain, { minLength: 1, maxLength: 4 }) },
  { weight: 1, arbitrary: fc.array(fc.oneof(plain, quoted), { minLength: 1, maxLength: 4 }) },
  // Long enough for the reader to return to its fast path between two rows with quotes.
  { weight: 1, arbitrary: fc.constant(Array.from({ length: 400 }, () => 'long cell')) },
)

describe('records', () => {
  test('match a reference parser for any quoting and chunk boundaries', async () => {
    const table = fc.record({
      rows: fc.array(row, { maxLength: 12 }),
      separator: fc.constantFrom(...SEPARATORS),
      lineEnd: fc.constantFrom('\n', '\r\n', '\r'),
      places: fc.array(fc.nat(), { maxLength: 6 }),
      isEnded: fc.boolean(),
    })
    await fc.assert(
      fc.property(table, async ({ rows, separator, lineEnd, places, isEnded }) => {
        const text = Buffer.from(rows.map((cells) => cells.join(separator)).join(lineEnd) + (isEnded ? lineEnd : ''))
        const expected = parse(text, {
          delimiter: separator,
          record_delimiter: lineEnd,
          relax_column_count: true,
          trim: true,
        })
        const records = await cellsOf(cut(text, places), separator, lineEnd)
        expect(records.map((record) => (record as { cells: unknown }).cells)).toEqual(expected)
      }),
      { seed: 1, numRuns: 500 },
    )
  })

  test('have the right line number after multi-line cells', async () => {
    const text = Buffer.from('a\n"b\nb",c\nd\n')
    expect(await cellsOf([text])).toEqual([
      { line: 1, cells: ['a'] },
      { line: 2, cells: ['b\nb', 'c'] },
      { line: 4, cells: ['d'] },
    ])
  })

  test.each([
    ['without quotes', `a\n${'b'.repeat((1 << 20) + 9)}\nc\n`],
    ['with quotes', `a\n"${'b'.repeat((1 << 20) + 9)}"\nc\n`],
    ['with a quote that is never closed', `a\n"b\n${'c\n'.repeat(1 << 20)}`],
  ])('a row over 1 MiB is refused: %s', async (_, text) => {
    await expect(cellsOf([Buffer.from(text)])).rejects.toMatchObject({
      line: 2,
      message: 'this row is longer than 1 MiB: check for an unclosed quote',
    })
  })
})
