import { expect, test } from 'vitest'
import { bikeRidesSystem } from '../../../systems/bike-rides/system.ts'
import type { ComputedAnswers } from '../../../systems/pipeline/pipeline-system.ts'
import { temporaryFolder } from '../../support/temp-folder.ts'
import { distanceMm } from '../../../nodes/bike-rides/distance.ts'

const TRIPS = 'start_date,start_station_code,end_date,end_station_code,duration_sec,is_member,yearid\n'
const STATIONS = 'code,name,latitude,longitude,yearid\n'
const WEATHER = 'date,prectot,yearid\n'

/** CSV rows for trips between two stations on one day, with the given durations. */
function trips(day: string, from: number, to: number, ...seconds: readonly string[]): string {
  return seconds
    .map((second) => `${day} 08:30:00,${from},${day} 09:00:00,${to},${second},1,${day.slice(0, 4)}\n`)
    .join('')
}

/** The files are small, so one invalid row is a large share. */
function computed(files: Readonly<Record<string, string>>, flag = 'weather_next_day'): Promise<ComputedAnswers> {
  const reading = { flags: new Set([flag]), maxRejectedPercent: 100 }
  return bikeRidesSystem().compute(temporaryFolder(files), { reading, signal: new AbortController().signal })
}

const toronto = {
  'toronto/weather.csv': `${WEATHER}2016-03-01,30.01,2016\n2016-07-01,99.0,2016\n`,
  'toronto/stations.csv': `${STATIONS}1,Mill,,,2016\n2,Mill,,,2017\n2,Port,,,2016\n1,Port,,,2017\n`,
  'toronto/trips.csv':
    TRIPS + trips('2016-02-29', 1, 1, '10.0', '10.0') + trips('2017-05-01', 2, 1, '1', '1', '1', '1'),
}
const montreal = {
  'Montreal/weather.csv': `${WEATHER}2016-03-01,30.0,2016\n2016-07-01,30.5,2016\n`,
  'Montreal/stations.csv': `${STATIONS}1,Near,45.5,-73.6,2016\n2,Far,45.554,-73.6,2016\n3,Farther,45.6,-73.6,2016\n`,
  'Montreal/trips.csv':
    TRIPS +
    trips('2016-02-29', 1, 2, '600') +
    trips('2016-06-30', 1, 3, '0', '1.5', '', '61.0') +
    trips('2016-06-30', 1, 9, '7'),
}

test('rain_duration averages trips on days with over 30 mm of rain, and shifts weather dates as told', async () => {
  const { answers, read } = await computed({ ...toronto, ...montreal })
  expect(answers['rain_duration']).toEqual([
    ['2016-02-29', '10.0'],
    ['2016-06-30', '17.375'],
  ])
  expect([...read.get('trips')!.refused.keys()]).toEqual(['duration_sec is no number'])
  const sameDay = await computed({ ...toronto, ...montreal }, 'weather_same_day')
  expect(sameDay.answers['rain_duration']).toEqual([])
})

test('doubled_stations includes a station whose departures exactly doubled, matching stations by name', async () => {
  const { answers } = await computed({ ...toronto, ...montreal })
  expect(answers['doubled_stations']).toEqual([['toronto', 'Mill', '2', '4']])
  const fewer = { ...toronto, 'toronto/trips.csv': toronto['toronto/trips.csv'].replace(/.*\n$/, '') }
  expect((await computed(fewer)).answers['doubled_stations']).toEqual([])
})

test.each(['', ' ', 'NULL', '\u200b'])('stations named %j are rejected and counted, not merged', async (name) => {
  const nameless = [2016, 2017].flatMap((year) => [1, 2].map((code) => `${code},${name},45.5,-73.5,${year}\n`))
  const { answers, read } = await computed({
    'montreal/weather.csv': `${WEATHER}2016-05-06,0,2016\n`,
    'montreal/stations.csv': `${STATIONS}${nameless.join('')}3,Port,45.6,-73.6,2016\n`,
    'montreal/trips.csv': TRIPS + trips('2016-05-05', 1, 2, '600') + trips('2017-05-05', 2, 1, '600', '600'),
  })
  expect(answers['doubled_stations']).toEqual([])
  expect(read.get('stations')!.refused.get('name is missing')).toMatchObject({ count: 4 })
})

test('far_stations lists Montreal stations with an average trip over 6 km, including round trips', async () => {
  expect((await computed({ ...toronto, ...montreal })).answers['far_stations']).toEqual([
    ['Far', '6.005'],
    ['Farther', '11.119'],
  ])
  const round = { ...montreal, 'Montreal/trips.csv': montreal['Montreal/trips.csv'] + trips('2016-06-30', 2, 2, '0') }
  expect((await computed(round)).answers['far_stations']).toEqual([['Farther', '11.119']])
})

test.each([
  [{ 'trips.csv': TRIPS }, /has no subfolder with input tables\. Create one per city/],
  [{ ...toronto, 'ottawa/trips.csv': TRIPS }, /ottawa has no weather and no stations/],
])('rejects a data set with missing folders or tables', async (files, expectedError) => {
  await expect(computed(files)).rejects.toThrow(expectedError)
})

test('coordinates out of range are rejected and counted', async () => {
  const stations = `${STATIONS}1,Near,4550123,-73.6,2016\n2,Far,45.5,-181,2016\n3,Pole,90,180,2016\n`
  const { read } = await computed({ ...montreal, 'Montreal/stations.csv': stations })
  expect([...read.get('stations')!.refused.keys()]).toEqual([
    'latitude is outside -90 to 90',
    'longitude is outside -180 to 180',
  ])
  expect(() => distanceMm({ latitude: 4550123, longitude: 0 }, { latitude: 0, longitude: 0 })).toThrow('out of range')
})

test('cities match without accents, and station names without regard to white space', async () => {
  const accented = Object.fromEntries(
    Object.entries(montreal).map(([path, text]) => [path.replace('real', 'réal'), text]),
  )
  const stations = `${STATIONS}1,Old\u00a0Café,,,2016\n2,Old  Cafe\u0301,,,2017\n`
  const { answers } = await computed({ ...accented, ...toronto, 'toronto/stations.csv': stations })
  expect(answers['far_stations']).toHaveLength(2)
  expect(answers['doubled_stations']).toEqual([['toronto', 'Old Café', '2', '4']])
})

test('unmatched trips, a missing city and a nested city are reported', async () => {
  const { warnings, others } = await computed({
    ...toronto,
    'toronto/stations.csv': `${STATIONS}1,Mill,,,2016\n`,
    'montreal/2017/trips.csv': TRIPS,
  })
  expect(warnings.join('\n')).toMatch(/found for montreal.*\n.*matching station: 4\..*\n.*matching weather: 4\./)
  expect(others).toEqual([expect.stringMatching(/2017.trips\.csv$/)])
})

test('rainfall of 30.0001 mm counts as above the 30 mm threshold', async () => {
  const { answers } = await computed({ ...toronto, 'toronto/weather.csv': `${WEATHER}2016-03-01,30.0001,2016\n` })
  expect(answers['rain_duration']).toEqual([['2016-02-29', '10.0']])
})

test('settings change the queries and the column names', async () => {
  const system = bikeRidesSystem({ farKm: '10', rainMm: '31', years: '2015,2016' })
  const { answers } = await system.compute(temporaryFolder(montreal), {
    reading: { flags: new Set(['weather_next_day']), maxRejectedPercent: 100 },
    signal: new AbortController().signal,
  })
  expect(answers).toMatchObject({ far_stations: [['Farther', '11.119']], rain_duration: [] })
  expect(system.answers['doubled_stations']).toContain('year_2015')
  expect(() => bikeRidesSystem({ years: '2016' })).toThrow('expected two different years')
})
