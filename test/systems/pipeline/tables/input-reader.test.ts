import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { gzipSync } from 'node:zlib'
import { describe, expect, test } from 'vitest'
import { OTHER_WEATHER_COLUMNS } from '../../../../nodes/bike-rides/made-rides.ts'
import { bikeRidesSystem } from '../../../../systems/bike-rides/system.ts'
import { compute } from '../../../../systems/coffee-shop/compute.ts'
import type { Reading } from '../../../../systems/pipeline/tables/input-reader.ts'
import { temporaryFolder } from '../../../support/temp-folder.ts'
import { city, type Files, sale, sales, SALES_HEADER, shop, TRIPS_HEADER } from '../support/doubtful-input.ts'

/** The total of each half-year. */
async function totalsOf(files: Files, reading: Reading = {}): Promise<readonly string[]> {
  const { tally } = await compute(temporaryFolder(shop(files)), reading)
  return [...tally.answers(1).query_3].map(([half, , total]) => `${half} ${total}`)
}

async function rainOf(files: Files, ...flags: readonly string[]): Promise<readonly string[]> {
  const request = { reading: { flags: new Set(flags) }, signal: new AbortController().signal }
  const { answers } = await bikeRidesSystem().compute(temporaryFolder(files), request)
  return [...answers['rain_duration']!].map((cells) => cells.join(' '))
}

describe('invalid rows', () => {
  const withOneInvalid = (count: number): string => sales(count, (id) => (id === 0 ? 'NULL' : '10'))

  test('are left out up to 5% of a file', async () => {
    expect(await totalsOf({ 'transactions.csv': withOneInvalid(20) })).toEqual(['2024-H1 190.0'])
    await expect(totalsOf({ 'transactions.csv': withOneInvalid(19) })).rejects.toThrow('--max-rejected 6 ')
  })

  test('of a small file are not excused by a large one', async () => {
    const files = { 'transactions_1.csv': sales(500), 'transactions_2.csv': withOneInvalid(2) }
    await expect(totalsOf(files)).rejects.toThrow(/transactions_2\.csv, line 2 .* 1 of 2,/)
  })

  test('are reported by their most common cause', async () => {
    const rows = sale(1, 'NULL') + sale(2, '1', 'soon') + sale(3, '1', 'later')
    await expect(totalsOf({ 'transactions.csv': SALES_HEADER + rows })).rejects.toThrow(
      /line 3 .* created_at .* 3 of 3/,
    )
  })
})

describe('two files', () => {
  const original = SALES_HEADER + sale(1, '10.5') + sale(2, '20')

  test.each([
    ['line endings and a byte order mark', `\ufeff${original.replaceAll('\n', '\r\n')}`],
    ['the order of rows', SALES_HEADER + sale(2, '20') + sale(1, '10.5')],
    ['separators and numbers', (SALES_HEADER + sale(1, '10.50') + sale(2, '20.0')).replaceAll(',', ';')],
  ])('are identical if they differ only in %s', async (_, copy) => {
    const files = { 'transactions.csv': original, 'transactions copy.csv': copy }
    await expect(totalsOf(files)).rejects.toThrow('have identical rows')
  })

  test('are identical if one is compressed', async () => {
    const folder = temporaryFolder(shop({ 'transactions.csv': original }))
    writeFileSync(join(folder, 'transactions_backup.csv.gz'), gzipSync(original))
    await expect(compute(folder)).rejects.toThrow('have identical rows')
  })

  test('are both counted if only an id differs, or if they have no rows', async () => {
    const files = {
      'transactions/1.csv': SALES_HEADER + sale(1),
      'transactions/2.csv': SALES_HEADER + sale(2),
      'transactions/3.csv': SALES_HEADER,
      'transactions/4.csv': SALES_HEADER,
    }
    expect(await totalsOf(files)).toEqual(['2024-H1 20.0'])
  })

  test('of two cities can have the same weather and stations, but not the same trips', async () => {
    const otherTrips = { 'trips.csv': `${TRIPS_HEADER}2016-06-02 10:00:00,1,1,100,2016\n` }
    const neighbours = { ...city('montreal'), ...city('laval', otherTrips) }
    expect(await rainOf(neighbours, 'weather_same_day')).toEqual(['2016-06-02 500.0'])
    const copied = { ...city('montreal'), ...city('montreal (1)') }
    await expect(rainOf(copied, 'weather_same_day')).rejects.toThrow(/trips\.csv have identical rows/)
  })
})

describe('time zones', () => {
  const at = (...times: readonly string[]): Files => ({
    'transactions.csv': SALES_HEADER + times.map((time, id) => sale(id, '10', time)).join(''),
  })

  test.each([
    ['2024-03-01T12:00:00Z', '2024-03-01 12:00:00 UTC'],
    ['2024-03-01T12:00:00+00:00', '1 Mar 2024 12:00 PM GMT'],
    ['2024-03-01T12:00:00.5+08:00', '2024-03-01 12:00+08'],
    ['2024-03-01 12:00:00', '2024-03-01 12:00'],
  ])('%s and %s are in one zone, and are read as written', async (one, other) => {
    expect(await totalsOf(at(one, other))).toEqual(['2024-H1 20.0'])
  })

  test.each([
    ['2024-03-01 12:00:00', '2024-03-01T12:00:00Z'],
    ['2024-03-01 12:00+05', '2024-03-01 12:00+05:30'],
    ['2024-03-01T12:00:00-05:00', '2024-03-01T12:00:00+05:00'],
    ['1 Mar 2024 1:00 PM EST', '1 Mar 2024 1:00 PM PST'],
    ['25/03/2024 12:00 +0100', '25/03/2024 12:00 +0200'],
  ])('%s and %s are ambiguous, unless they are declared local', async (one, other) => {
    await expect(totalsOf(at(one, other))).rejects.toThrow('pass --time-zone')
    expect(await totalsOf(at(one, other), { timeZone: 'as-written' })).toEqual(['2024-H1 20.0'])
  })

  test('are compared across files and tables, but not with those of birthdates', async () => {
    const items = { 'transaction_items.csv': 'item_id,quantity,subtotal,created_at\n1,1,5,2024-03-01T12:00:00Z\n' }
    await expect(totalsOf({ ...at('2024-03-01 12:00:00'), ...items })).rejects.toThrow(/transaction_items\.csv, so/)
    const users = { 'users.csv': 'user_id,birthdate\n1,1990-01-01T00:00:00Z\n' }
    expect(await totalsOf({ ...at('2024-03-01 12:00:00'), ...users })).toEqual(['2024-H1 10.0'])
  })

  test("are converted with the local zone's summer time, and a time without a zone is local", async () => {
    // These are 06:00 in summer, 05:00 in winter, which is before opening, and 06:00.
    const times = at('2024-07-01T10:00:00Z', '2024-12-01T10:00:00Z', '2024-01-01 06:00:00')
    expect(await totalsOf(times, { timeZone: 'America/Toronto' })).toEqual(['2024-H1 10.0', '2024-H2 10.0'])
  })

  test('are not converted from an abbreviation', async () => {
    await expect(totalsOf(at('2024-03-01 12:00 CST'), { timeZone: 'UTC' })).rejects.toThrow(
      'CST does not give an offset',
    )
  })

  test('can differ between cities', async () => {
    const tripAt = (time: string, seconds: number): Files => ({
      'trips.csv': `${TRIPS_HEADER}${time},1,1,${seconds},2016\n`,
    })
    const files = {
      ...city('montreal', tripAt('2016-06-02T10:00:00-04:00', 100)),
      ...city('vancouver', tripAt('2016-06-02T10:00:00-07:00', 300)),
    }
    expect(await rainOf(files, 'weather_same_day')).toEqual(['2016-06-02 200.0'])
  })
})

describe('weather dates', () => {
  const publicWeather = { 'weather.csv': `date,prectot,${OTHER_WEATHER_COLUMNS.join()}\n2016-06-02,50\n` }

  test('of the public data set are moved back, unless they are declared correct', async () => {
    expect(await rainOf(city('Montréal', publicWeather))).toEqual(['2016-06-01 100.0'])
    expect(await rainOf(city('montreal', publicWeather), 'weather_same_day')).toEqual(['2016-06-02 900.0'])
  })

  test('of a city that the public data set lacks are ambiguous', async () => {
    await expect(rainOf(city('ottawa', publicWeather))).rejects.toThrow('its dates are ambiguous')
    expect(await rainOf(city('ottawa', publicWeather), 'weather_next_day')).toEqual(['2016-06-01 100.0'])
  })

  test('cannot be declared both ways', async () => {
    await expect(rainOf(city('montreal'), 'weather_same_day', 'weather_next_day')).rejects.toThrow('contradict')
  })
})
