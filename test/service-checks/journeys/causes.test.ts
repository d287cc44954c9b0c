import { expect, test } from 'vitest'
import { otherRoutesLine } from '../../../service-checks/reports/operations/finding.ts'
import { factsOfCause, groupFindings, type StateFinding } from '../../../service-checks/journeys/check/causes.ts'
import { mergeResults } from '../../../service-checks/journeys/check/tally.ts'

interface Details {
  readonly table?: string
  /** The step at which `pay` waits. */
  readonly step?: string
  /** The read that goes stale, and the index of its call. */
  readonly read?: string
  readonly call?: number
  readonly response?: string
}

function race(
  rival: string,
  { table = 'orders', step = rival, read, call = 0, response = '200' }: Details = {},
): StateFinding {
  const id = `race: pay || ${rival}`
  const finding = {
    id,
    check: 'race',
    symptom: { kind: 'no serial order' },
    trial: { kind: 'race', step: { name: step }, calls: [{ response }] },
    differences: [{ table }],
    related: { ids: [id] },
    damage: 'data',
    isPossiblyHarmless: false,
    cause: read && { kind: 'stale read', steps: [{ role: 'stale read', call, from: 'api', name: read }] },
  }
  return { finding, routes: ['pay', rival] } as unknown as StateFinding
}

test.each<[string, Details, number]>([
  ['the same stale read', { read: 'SELECT wallets', table: 'stock' }, 1],
  ['another stale read of the route', { read: 'SELECT orders', step: 'pay' }, 2],
  [
    "a stale read of the rival, at the step of the route's own race",
    { read: 'a', call: 1, step: 'pay', table: 'b' },
    1,
  ],
  ['a stale read of the rival, at another step', { read: 'SELECT orders', call: 1 }, 2],
  ['no known read, in the same table', {}, 1],
  ['no known read, in another table', { table: 'stock' }, 2],
])("a route's race with itself, and one with a rival that shows %s", (_case, details, findings) => {
  expect(groupFindings([race('pay', { read: 'SELECT wallets' }), race('cancel', details)])).toHaveLength(findings)
})

test('a cause is shown in the state that needs the fewest requests', () => {
  const sightings = [3, 1, 2].map((depth) => ({ ...race('pay', { read: 'SELECT wallets' }), depth }))
  expect(groupFindings(sightings).map(([first]) => first.depth)).toEqual([1])
})

function changed(one: StateFinding, more: object): StateFinding {
  return { ...one, finding: { ...one.finding, ...more } }
}

test('two races with one id are two findings if they damage different tables, after another read or in another branch', () => {
  const others = [{}, { table: 'b' }, { table: 'b', read: 'b' }, { table: 'b', response: '401' }]
  const counts = others.map(
    (other) => groupFindings([race('pay', { read: 'a' }), race('pay', { read: 'a', ...other })]).length,
  )
  expect(counts).toEqual([1, 1, 2, 2])
})

test('the warnings about one log are one finding, which takes in no error', () => {
  const warning = { severity: 'warning', warningReasons: [{ kind: 'log', table: 'db/log' }] }
  const [first, second, error] = [changed(race('pay'), warning), changed(race('ship'), warning), race('pay')]
  expect(groupFindings([first, second, error])).toEqual([[error], [first, second]])
})

test.each([
  ['a mail from one helper', undefined, 5, 1],
  ['mails from two lines', undefined, 9, 2],
  ['a row of one history', 'insert', 9, 1],
  ['a COMMIT in one helper', 'commit', 5, 1],
  ['a COMMIT each', 'commit', 9, 2],
])('two routes that lose %s', (_case, verb, otherLine, findings) => {
  const loss = (route: string, line: number): StateFinding => {
    const name = verb === 'commit' ? `COMMIT (${route})` : 'write'
    const missing = {
      role: 'missing',
      name,
      tables: ['orders'],
      statement: verb && { verb },
      source: { file: 'a', line },
    }
    const cause = { kind: 'interrupted', steps: [{ role: 'committed' }, missing] }
    return { ...changed(race(route), { check: 'lost', cause }), routes: [route] }
  }
  expect(groupFindings([loss('join', 5), loss('leave', otherLine)])).toHaveLength(findings)
})

test.each([
  ['the same column', 'attempts', 1],
  ['another column', 'name', 2],
  ['a whole row', undefined, 2],
])('two routes that read and write in one line, and of which the second damages %s', (_case, column, findings) => {
  const source = { file: 'orm.js', line: 7 }
  const steps = [
    { role: 'stale read', call: 0, name: 'SELECT users', source },
    { role: 'relying write', call: 0, name: 'INSERT INTO users', source },
  ]
  const raceOf = (route: string, damaged: string | undefined) => {
    const id = `race: ${route} || ${route}`
    const facts = { id, related: { ids: [id] }, differences: [{ table: 'users', column: damaged }] }
    return { ...changed(race(route), { ...facts, cause: { kind: 'stale read', steps } }), routes: [route, route] }
  }
  expect(groupFindings([raceOf('logIn', 'attempts'), raceOf('register', column)])).toHaveLength(findings)
})

test('a route with only a warning does not get the error that has the same id', () => {
  const found = (id: string, operations: string[]) =>
    ({ finding: { id, related: { operations } } }) as unknown as StateFinding
  const [ofPay, ofShip] = ['race: pay || pay', 'race: ship || ship']
  const error = [found(ofPay, ['pay'])] as const
  const warning = [found(ofShip, ['ship']), found(ofPay, ['pay', 'cancel'])] as const
  const count = { kind: 'race', trials: 1, findings: [ofPay], hasKnownFinding: false } as const
  const trials = ['pay', 'cancel'].map((route) => ({ ...count, operation: route, rival: route }))
  const merged = mergeResults(0, [{ result: { ...mergeResults(0, [], []), trials } }], [error, warning])
  expect(merged.trials.map(({ findings }) => findings)).toEqual([[ofPay, ofShip], [ofShip]])
})

test.each([
  ['the same writes of one route', 'reset', ['tokens'], 1],
  ['other writes of that route', 'reset', ['mails'], 2],
  ['the same writes of another route', 'join', ['tokens'], 2],
])('an acknowledged and a failed request that separate %s', (_case, route, lost, findings) => {
  const split = (check: string, name: string, missing: string[]) => {
    const steps = [
      { role: 'committed', name: 'users' },
      ...missing.map((table) => ({ role: 'missing', name: table, tables: [table] })),
    ]
    return { ...changed(race(check), { check, cause: { kind: 'interrupted', steps } }), routes: [name] }
  }
  expect(groupFindings([split('lost', 'reset', ['tokens']), split('half done', route, lost)])).toHaveLength(findings)
})

test.each([
  ['one shared write', 1, 1],
  ['a write of their own', 2, 2],
])('two routes that fail at one insert, after %s', (_case, otherLine, findings) => {
  const insert = { name: 'INSERT', tables: ['orders'], statement: { verb: 'insert' }, source: { file: 'a', line: 9 } }
  const halfDone = (route: string, line: number) => {
    const steps = [
      { role: 'committed', name: 'UPDATE', source: { file: 'a', line } },
      { role: 'missing', ...insert },
    ]
    return { ...changed(race(route), { check: 'half done', cause: { kind: 'interrupted', steps } }), routes: [route] }
  }
  expect(groupFindings([halfDone('register', 1), halfDone('refresh', otherLine)])).toHaveLength(findings)
})

test.each([
  ['cancel', ['cancel also reads before it writes, so make the same change there.']],
  [undefined, []],
])('a group names the rival that needs the fix too: %s', (alsoIn, advice) => {
  const member = (rival: string, data: object) =>
    changed(race(rival), { cause: { kind: 'stale read', data }, hints: [], related: { operations: ['pay', rival] } })
  const facts = factsOfCause([member('pay', {}), member('cancel', { alsoIn })])
  const { finding } = changed(race('pay'), { ...facts, trial: { operations: ['pay', 'pay'] } })
  expect(otherRoutesLine(finding)).toEqual(['Also with: cancel', ...advice])
})
