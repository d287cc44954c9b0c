import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { gzipSync } from 'node:zlib'
import * as fc from 'fast-check'
import { describe, expect, test } from 'vitest'
import type { Columns } from '../../../../systems/pipeline/tables/read-table.ts'
import { readTable } from '../../../../systems/pipeline/tables/read-table.ts'
import type { Spelling } from '../../../../systems/pipeline/tables/spelling.ts'
import { temporaryFolder } from '../../../support/temp-folder.ts'

const COLUMNS: Columns = [
  ['sale_id', 'text'],
  ['amount', 'number'],
  ['made_at', 'time'],
]

/** Parses a file with these contents into rows of line number and cells. */
async function read(contents: string | Uint8Array, spelling: Spelling = {}, columns = COLUMNS): Promise<unknown[]> {
  const path = join(temporaryFolder(), 'sales.csv')
  writeFileSync(path, contents)
  const rows: unknown[] = []
  for await (const batch of readTable(path, columns, spelling)) {
    for (const { line, cells } of batch) rows.push([line, ...cells])
  }
  return rows
}

const PLAIN = 'sale_id,amount,made_at\na1,79.515,2024-01-31 10:07:17\nb2,12.5,2024-02-01 11:00:00\n'
const CELLS = [
  ['a1', '79.515', '2024-01-31 10:07:17'],
  ['b2', '12.5', '2024-02-01 11:00:00'],
]

const BYTE_ORDER_MARK = '\ufeff'
const bigEndian = (text: string) => Buffer.from(text, 'utf16le').swap16()

describe('a table parses the same when saved', () => {
  const semicolons = PLAIN.replaceAll(',', ';')
  test.each<[string, string | Uint8Array]>([
    ['as plain CSV', PLAIN],
    ['as UTF-8 with a byte-order mark', BYTE_ORDER_MARK + PLAIN],
    ['as UTF-16', Buffer.from(BYTE_ORDER_MARK + PLAIN, 'utf16le')],
    ['as big-endian UTF-16', bigEndian(BYTE_ORDER_MARK + PLAIN)],
    ['compressed', gzipSync(PLAIN)],
    ['with CRLF line endings', PLAIN.replaceAll('\n', '\r\n')],
    ['with CR line endings', PLAIN.replaceAll('\n', '\r')],
    ['with mixed line endings', PLAIN.replace('\n', '\r\n')],
    ['without a final newline', PLAIN.trimEnd()],
    ['with semicolons', semicolons],
    ['with tabs', PLAIN.replaceAll(',', '\t')],
    ['with pipes', PLAIN.replaceAll(',', '|')],
    ['with spaces around cells', PLAIN.replaceAll(',', ' , ')],
    ['with all cells in quotes', PLAIN.replaceAll(/[^,\n]+/g, '"$&"')],
    ['with differently spelled headers', PLAIN.replace('sale_id,amount,made_at', 'Sale ID, AMOUNT ,"madeAt"')],
    ['with extra columns', PLAIN.replaceAll(/^.+$/gm, 'x,$&,,')],
    ['with reordered columns', 'made_at,amount,sale_id\n2024-01-31 10:07:17,79.515,a1\n2024-02-01 11:00:00,12.5,b2'],
    ['with a title above', `Sales of "January", all\n\n${PLAIN}`],
    ['with an Excel sep= line', `sep=;\n${semicolons}`],
    ['with empty rows', `${PLAIN.replaceAll('\n', '\n\n')}\n , ,\n,,,,,\n`],
    ['with decimal commas', semicolons.replaceAll('.', ',')],
    ['with decimal commas in quotes', PLAIN.replaceAll(/(\d+)\.(\d+)/g, '"$1,$2"')],
    ['with the day first', PLAIN.replaceAll(/(\d{4})-(\d\d)-(\d\d)/g, '$3/$2/$1')],
    ['with the month first', PLAIN.replaceAll(/(\d{4})-(\d\d)-(\d\d)/g, '$2/$3/$1')],
    ['with dots in dates', PLAIN.replaceAll(/(\d{4})-(\d\d)-(\d\d)/g, '$3.$2.$1')],
    ['with the year first and slashes', PLAIN.replaceAll(/(\d{4})-(\d\d)-(\d\d)/g, '$1/$2/$3')],
    ['with names of months', PLAIN.replace('2024-01-31', '31 Jan 2024').replace('2024-02-01', '1-FEB-2024')],
    [
      'with names of months first',
      PLAIN.replace('2024-01-31 10:07:17', '"January 31, 2024 10:07:17"').replace('2024-02-01', 'Feb 1 2024'),
    ],
    ['with AM/PM times', PLAIN.replace('2024-01-31 10:07:17', '1/31/2024 10:07:17 AM')],
  ])('%s', async (_, contents) => {
    const rows = (await read(contents)) as string[][]
    expect(rows.map(([, ...cells]) => cells)).toEqual(CELLS)
  })

  test('with non-ASCII text', async () => {
    const text = 'sale_id,amount,made_at\nCafé Zürich – 5 €,1,\n'
    expect(await read(text)).toEqual([[2, 'Café Zürich – 5 €', '1', '']])
  })

  test('with newlines and quotes in cells, keeping line numbers correct', async () => {
    const text = 'Title\nsale_id,amount,made_at\n"two\r\nlines, ""quoted""",1,\n\nlast,2,\n'
    expect(await read(text)).toEqual([
      [3, 'two\r\nlines, "quoted"', '1', ''],
      [6, 'last', '2', ''],
    ])
  })

  test('with short rows or unparsable cells, which are padded or left as they are', async () => {
    expect(await read(`${PLAIN}Total,92.015\nc3,#REF!,soon\n`)).toContainEqual([4, 'Total', '92.015', ''])
    expect(await read(`${PLAIN}Total,92.015\nc3,#REF!,soon\n`)).toContainEqual([5, 'c3', '#REF!', 'soon'])
  })
})

describe('rejects ambiguous formats unless other rows or an option resolve them:', () => {
  const sale = (amount: string, time = '2024-01-31') => `sale_id;amount;made_at\na1;${amount};${time}\n`

  test('dates', async () => {
    await expect(read(sale('1', '01/02/2024'))).rejects.toThrow(
      /sales\.csv, line 2: “01\/02\/2024” could mean 2024-02-01 or 2024-01-02, .* --dates day-first or --dates month-first/,
    )
    expect(await read(sale('1', '01/02/2024'), { time: 'day-first' })).toEqual([[2, 'a1', '1', '2024-02-01']])
    expect(await read(sale('1', '01/02/2024'), { time: 'month-first' })).toEqual([[2, 'a1', '1', '2024-01-02']])
    expect(await read(`${sale('1', '01/02/2024')}b2;1;31/01/2024\n`)).toContainEqual([2, 'a1', '1', '2024-02-01'])
    expect(await read(sale('1', '03/03/2024 5:00 pm'))).toEqual([[2, 'a1', '1', '2024-03-03 17:00:00']])
  })

  test('numbers', async () => {
    await expect(read(sale('79,515'))).rejects.toThrow(
      /“79,515” could mean 79515 or 79\.515, .* --decimals comma or --decimals point/,
    )
    expect(await read(sale('79,515'), { number: 'comma' })).toEqual([[2, 'a1', '79.515', '2024-01-31']])
    expect(await read(sale('79,515'), { number: 'point' })).toEqual([[2, 'a1', '79515', '2024-01-31']])
    expect(await read(`${sale('79,515')}b2;1,5;\n`)).toContainEqual([2, 'a1', '79.515', '2024-01-31'])
    expect(await read(sale('1.234,50'))).toEqual([[2, 'a1', '1234.50', '2024-01-31']])
    expect(await read(sale('1 234,50'))).toEqual([[2, 'a1', '1234.50', '2024-01-31']])
  })

  test('a file that mixes formats', async () => {
    await expect(read(`${sale('1,5')}b2;1.5;\n`)).rejects.toThrow(/line 3: “1\.5” does not match the format/)
    await expect(read(`${sale('79.515')}b2;1,5;\n`)).rejects.toThrow(/line 2: “79\.515” could mean 79\.515 or 79515/)
    await expect(read(`${sale('79,515')}b2;1.5;\n`)).rejects.toThrow(/line 2: “79,515” could mean 79515 or 79\.515/)
    await expect(read(`${sale('1', '31/01/2024')}b2;1;01/31/2024\n`)).rejects.toThrow(/line 3: “01\/31\/2024”/)
  })
})

describe('reports the file, line and cause for', () => {
  const long = 'x'.repeat(2_000_000)
  test.each<[string, string | Uint8Array, RegExp]>([
    ['an empty file', '', /line 1: the file is empty/],
    ['blank lines only', '\n\n', /line 1: the file is empty/],
    ['no header', 'a1,79.515,2024-01-31\n', /line 1: there is no header with the columns sale_id, amount, made_at/],
    ['a missing column', 'Title\nsale_id,made_at\na1,\n', /line 2: the header has no column amount\./],
    ['a duplicate column', 'sale_id,amount,Amount,made_at\n', /line 1: the header has two columns amount/],
    [
      'a comma in a cell',
      `${PLAIN}c3,1,5,2024-01-31\n`,
      /line 4: the row has 4 cells, and the header has 3: put cells/,
    ],
    ['a quote within a cell', `${PLAIN}a 12" cup,1,\n`, /line 4: unexpected quote/],
    ['text after a closing quote', `${PLAIN}"a" cup,1,\n`, /line 4: unexpected quote/],
    ['an unclosed quote', `${PLAIN}"a,1,\nb,2,\n`, /line 4: a quote opens in this row and is never closed/],
    ['an oversized row', `${PLAIN}"${long}",1,\n`, /line 4: this row is longer than 1 MiB/],
    ['a zero byte', `${PLAIN}a\0,1,\n`, /line 4: found a zero byte/],
    [
      'Windows-1252',
      Buffer.from(`${PLAIN}Café,1,\n`, 'latin1'),
      /line 4: invalid UTF-8\..* Windows-1252.* save it as UTF-8/,
    ],
    ['UTF-16 without a byte-order mark', Buffer.from(PLAIN, 'utf16le'), /line 1: .* UTF-16, save it as UTF-8/],
    ['mixed encodings', Buffer.concat([Buffer.from(`${PLAIN}é,1,\n`), Buffer.of(0xe9)]), /line 5: .*invalid UTF-8/],
    [
      'a truncated UTF-16 character',
      Buffer.from(`${BYTE_ORDER_MARK}${PLAIN}`, 'utf16le').subarray(0, -1),
      /invalid UTF-16/,
    ],
    [
      'a spreadsheet',
      Buffer.from('504b030414000600', 'hex'),
      /line 1: this is a spreadsheet .*: save the table as CSV/,
    ],
    ['a truncated gzip file', gzipSync(PLAIN).subarray(0, 30), /is not a valid gzip file: unexpected end of file/],
  ])('%s', async (_, contents, expectedError) => {
    const error = await read(contents).catch((thrown: unknown) => thrown)
    expect(error).toMatchObject({ name: 'UsageError', message: expect.stringMatching(expectedError) })
    expect(String(error)).toContain('sales.csv')
  })

  test('a missing file', async () => {
    const rows = readTable(join(temporaryFolder(), 'none.csv'), COLUMNS)
    await expect(rows.next()).rejects.toThrow(/none\.csv can't be read: ENOENT/)
  })
})

test('any cell text round-trips with every separator and encoding', async () => {
  const cell = fc.string({ unit: 'binary', maxLength: 12 }).map((text) => text.replaceAll('\0', '').trim())
  const rows = fc.array(fc.tuple(cell, cell), { minLength: 1, maxLength: 8 })
  const quote = (text: string) => `"${text.replaceAll('"', '""')}"`
  await fc.assert(
    fc.property(rows, fc.constantFrom(',', ';', '\t', '|'), fc.boolean(), async (table, separator, isWide) => {
      const text = [['one', 'two'], ...table].map((cells) => `${cells.map(quote).join(separator)}\r\n`).join('')
      const found = await read(isWide ? Buffer.from(BYTE_ORDER_MARK + text, 'utf16le') : text, {}, [
        ['two', 'text'],
        ['one', 'text'],
      ])
      const expected = table.filter((cells) => cells.some((one) => one !== '')).map(([one, two]) => [two, one])
      expect((found as unknown[][]).map(([, ...cells]) => cells)).toEqual(expected)
    }),
    { seed: 1, numRuns: 60 },
  )
})

test('arbitrary bytes give either rows or a usage error', async () => {
  const header = Buffer.from('sale_id,amount,made_at\n')
  const pieces = fc.array(
    fc.oneof(
      fc
        .constantFrom('"', ',', ';', '\n', '\r\n', '1,5', '01/02/2024', '1.234', '5 pm', 'é')
        .map((text) => Buffer.from(text)),
      fc.uint8Array({ maxLength: 4 }).map((bytes) => Buffer.from(bytes)),
    ),
    { maxLength: 30 },
  )
  await fc.assert(
    fc.property(pieces, fc.boolean(), async (parts, hasHeader) => {
      const outcome = await read(Buffer.concat([...(hasHeader ? [header] : []), ...parts])).catch(
        (error: unknown) => error,
      )
      if (!Array.isArray(outcome)) expect(outcome).toMatchObject({ name: 'UsageError' })
    }),
    { seed: 1, numRuns: 300 },
  )
})

test.each([
  ['79.51499999999999,2024-01-05 9:00:00', '79.51499999999999', '2024-01-05 09:00:00'],
  ['8.05E+01,2024-01-05 02:30:10 PM', '80.5', '2024-01-05 14:30:10'],
  ['８０.５,2024-01-05', '80.5', '2024-01-05'],
  ['NA,2024-01-05 18:15:00 UTC', '', '2024-01-05 18:15:00'],
  ['1.250,01/25/24 10:00', '1.250', '2024-01-25 10:00:00'],
  ['1.23457E+11,24-01-05', '1.23457E+11', '24-01-05'],
])('the exported cells %s are read as %j and %j', async (cells, amount, time) => {
  expect(await read(`sale_id,amount,made_at\nNA,${cells}\n`)).toEqual([[2, 'NA', amount, time]])
})

test('the number 1.500 is rejected as ambiguous in a semicolon-separated file', async () => {
  await expect(read('sale_id;amount;made_at\na;1.500;\nb;900;\n')).rejects.toThrow('could mean 1.500 or 1500')
})

test('ambiguous number and date formats are resolved by the last row of a long file', async () => {
  const rows = await read(`sale_id;amount;made_at\n${'a;1,250;01/02/2024\n'.repeat(4_100)}b;1,5;25/02/2024\n`)
  expect([rows.length, rows[0]]).toEqual([4_101, [2, 'a', '1.250', '2024-02-01']])
})
