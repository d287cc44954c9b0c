import { describe, expect, test } from 'vitest'
import type { Origin } from '../../../service-checks/search/data/masks.ts'
import type { Spec } from '../../../service-checks/search/data/spec.ts'
import type { TrialResult } from '../../../service-checks/search/data/trial.ts'
import { findingOf } from '../../../service-checks/search/explain/finding.ts'
import { groupByCause } from '../../../service-checks/search/explain/groups.ts'
import { acceptingEntry, knownEntriesFor } from '../../../service-checks/search/explain/known.ts'
import { SeverityRules } from '../../../service-checks/search/explain/severity.ts'
import { SideEffects } from '../../../service-checks/search/explain/side-effects.ts'
import { judge } from '../../../service-checks/search/judge/judge.ts'
import { SerialRuns } from '../../../service-checks/search/judge/serial-runs.ts'
import { Hindsight } from '../../../service-checks/in-suite/check/hindsight.ts'
import { outlineSql } from '../../../stores/databases/sql/outline.ts'
import {
  cached,
  exchange,
  HOUR,
  insert,
  masksWith,
  MINUTE,
  profileOf,
  recorded,
  sent,
  serial,
  specWith,
  type Tables,
  update,
} from './support/records.ts'

const PAID: Tables = { 'db/orders': update({ status: 'open' }, { status: 'paid' }) }
const ENTRY = { action: 'paid', user_id: 7 }
const MAIL = { to: 'ann2000@example.com', subject: 'Paid', text: 'Thank you.' }
const LOGS = exchange('commit log', { key: 'INSERT INTO log' })
const CODE: Origin = { path: 'bank/mails.text', kind: 'opaque', source: 'random', after: 'Code: ', before: '' }

const logged = (...rows: Record<string, unknown>[]): Tables => ({ ...PAID, 'db/log': insert(...rows) })
const mailed = (...rows: Record<string, unknown>[]): Tables => ({ ...PAID, 'bank/mails': insert(...rows) })
const once = (tables: Tables, more = {}) => serial(['a'], tables, { steps: LOGS, ...more })
const use = (isInsert: boolean): Partial<Spec> => ({
  tableUses: [{ route: 'b', service: 'db', table: 'log', isInsert }],
})

/** The routes b and c insert into the log too, and d reads it. */
const shown = (isForDisplay = true, writers = ['b', 'c']): Partial<Spec> => ({
  tableUses: [
    ...writers.map((route) => ({ route, service: 'db', table: 'log', isInsert: true })),
    { route: 'd', service: 'db', table: 'log', isInsert: false, isForDisplay },
  ],
})

function graded(result: TrialResult, references: TrialResult[], options: Partial<Spec> = {}) {
  const spec = { ...specWith(), ...options }
  const runs = new SerialRuns(spec, masksWith([CODE]), [serial([]), ...references])
  const judgement = judge(result, runs)
  const unread = new SideEffects(profileOf(references.slice(0, 1), {}, spec), runs, judgement.anomalies).unread()
  return new SeverityRules(runs, masksWith([CODE]), unread).grade(judgement).anomalies[0]!
}

const LOST = recorded('lose', ['a'], PAID)
const FAILED = recorded('lose', ['a 500'], PAID)
const refusedTwice = (tables: Tables, more = {}) => [once(tables, more), serial(['a', 'a 409'], tables)]
const repeated = (entry: Record<string, unknown>, more = {}): [TrialResult, TrialResult[]] => [
  recorded('race', ['a', 'a'], logged(entry, entry)),
  [once(logged(entry), more), serial(['a', 'a'], logged(entry))],
]

test.each<[string, string, ...Parameters<typeof graded>]>([
  ['a log entry that the service does without', 'log', LOST, [once(logged(ENTRY))]],
  ['a missing entry in a log of several routes', 'log', FAILED, [once(logged(ENTRY))], use(true)],
  [
    'a log entry of a failed call',
    'log',
    recorded('lose', ['a 500'], { 'db/log': insert(ENTRY) }),
    [once(logged(ENTRY))],
    use(true),
  ],
  ['a row that only this route writes, and fails without', 'error', FAILED, [once(logged(ENTRY))]],
  ['a log that another route reads', 'error', LOST, [once(logged(ENTRY))], use(false)],
  ['a log in strict', 'error', LOST, [once(logged(ENTRY))], { strict: ['log'] }],
  ['a row with an amount', 'error', LOST, [once(logged({ cents: 30 }))]],
  ['the only copy of an argument', 'error', LOST, [once(logged({ sku: 'lamp' }), sent('POST', { sku: 'lamp' }))]],
  ['the only effect', 'error', recorded('lose', ['a']), [once({ 'db/log': insert(ENTRY) })]],
  [
    'the trace of a code that worked twice',
    'error',
    recorded('race', ['a', 'a'], logged(ENTRY, ENTRY)),
    refusedTwice(logged(ENTRY)),
    use(true),
  ],
  ['a repeated entry in a history', 'history', ...repeated(ENTRY), shown()],
  ['a repeated entry that a writing route reads', 'error', ...repeated(ENTRY), shown(false)],
  ['a repeated row that is shown, and that two routes write', 'error', ...repeated(ENTRY), shown(true, ['b'])],
  [
    'a repeated amount in a history',
    'error',
    ...repeated({ data: { cents: 30 } }, sent('POST', { cents: 30 })),
    shown(),
  ],
  ['a missing entry in a history', 'error', LOST, [once(logged(ENTRY))], shown()],
  [
    'a code that worked twice, in a history',
    'error',
    recorded('race', ['a', 'a'], logged(ENTRY, ENTRY)),
    refusedTwice(logged(ENTRY)),
    shown(),
  ],
  ['a lost notice', 'mail', LOST, [once(mailed(MAIL))]],
  ['a repeated notice', 'error', recorded('lose', ['a'], mailed(MAIL, MAIL)), [once(mailed(MAIL))]],
  [
    'a notice of something that has not happened',
    'error',
    recorded('lose', ['a 500'], { 'bank/mails': insert(MAIL) }),
    [once(mailed(MAIL))],
  ],
  ['a lost mail with a new code', 'error', LOST, [once(mailed({ ...MAIL, text: 'Code: kqz' }))]],
  ['a lost mail with a link', 'error', LOST, [once(mailed({ ...MAIL, html: '<a href="https://x.test/r">Go</a>' }))]],
  ['a lost mail with an attachment', 'error', LOST, [once(mailed({ ...MAIL, attachments: [{}] }))]],
  ['a lost call', 'error', LOST, [once({ ...PAID, 'bank/POST /shipments': insert({ body: { to: 'a' } }) })]],
  ['a 500 with the right data', 'server error', recorded('race', ['a', 'a 500'], PAID), refusedTwice(PAID)],
  ['a 500 with wrong data', 'error', recorded('race', ['a', 'a 500']), refusedTwice(PAID)],
  [
    'a second deletion that succeeds',
    'double deletion',
    recorded('race', ['a', 'a'], PAID),
    refusedTwice(PAID, sent('DELETE')),
  ],
  ['a second payment that succeeds', 'error', recorded('race', ['a', 'a'], PAID), refusedTwice(PAID, sent('POST'))],
])('%s counts as: %s', (_, expected, ...trial) => {
  expect(graded(...trial).warning?.[0]!.kind ?? 'error').toBe(expected)
})

test.each([
  ['SELECT label FROM desks ORDER BY place, id', 'sort key'],
  ['SELECT label FROM desks ORDER BY place', 'error'],
  ['SELECT place FROM desks ORDER BY place, id', 'error'],
  ['SELECT * FROM desks ORDER BY place, id', 'error'],
  ['SELECT label, description, created_at, place, owner FROM desks ORDER BY place, id', 'error'],
  ['SELECT label, description, created_at, owner FROM desks ORDER BY "desks"."place" DESC, id', 'sort key'],
  ['SELECT label FROM desks ORDER BY coalesce(place, 0)', 'error'],
  ['SELECT label FROM desks ORDER BY place LIMIT 5, 10', 'error'],
  ['SELECT rank() OVER (PARTITION BY a ORDER BY place), label FROM desks', 'error'],
  ['SELECT label FROM desks', 'error'],
])('two rows with one number, and the query %s, count as: %s', (sql, expected) => {
  const desks = (...places: number[]) => ({
    'db/desks': { ...insert(...places.map((place, id) => ({ id, place }))), key: ['id'] },
  })
  const tableUses = [
    { route: 'b', service: 'db', table: 'desks', columns: outlineSql(sql, 'postgres').columns, isInsert: false },
  ]
  const { warning } = graded(
    recorded('race', ['a', 'a'], desks(2, 2)),
    [once(desks(2)), serial(['a', 'a'], desks(2, 3))],
    { tableUses },
  )
  expect(warning?.[0]!.kind ?? 'error').toBe(expected)
})

test.each([
  ['paid', 'history'],
  ['void', 'error'],
])(
  'a race that differs from the more distant order in a history, which ends as %s, counts as: %s',
  (status, expected) => {
    const ending = (last: string, was: string) => ({
      'db/orders': update({ status: 'open' }, { status: last }),
      'db/log': insert({ was, shown: was }),
    })
    const references = [
      once(ending('paid', 'open')),
      serial(['b'], ending('held', 'open')),
      serial(['a', 'b'], ending('held', 'open')),
      serial(['b', 'a'], ending(status, 'held')),
    ]
    const { warning } = graded(recorded('race', ['a', 'b'], ending('paid', 'open')), references, shown())
    expect(warning?.[0]!.kind ?? 'error').toBe(expected)
  },
)

test.each<[string, string, number, number, (number | undefined)?, Partial<Spec>?]>([
  ['a request that is counted twice for a minute', 'counter', 2, 1],
  ['a request that is counted twice for an hour', 'error', 2, 1, HOUR],
  ['an amount that is added twice', 'error', 60, 30],
  ['a slot that stays taken', 'error', 1, 0],
  ['a counter in strict', 'error', 2, 1, MINUTE, { strict: ['hits'] }],
])('%s counts as: %s', (_, expected, now, usual, lifetimeMs, options) => {
  const counted = (value: number) => ({ 'cache/hits': cached('hits', String(value), lifetimeMs) })
  const spec = { ...specWith(), ...options }
  const masks = masksWith([], { essential: ['cache/hits'] })
  const references = [serial([]), serial(['a'], counted(usual)), serial(['a', 'a'], counted(2 * usual))]
  const runs = new SerialRuns(spec, masks, references)
  const [anomaly] = new SeverityRules(runs, masks).grade(judge(recorded('lose', ['a'], counted(now)), runs)).anomalies
  expect(anomaly!.warning?.[0]!.kind ?? 'error').toBe(expected)
})

test.each([
  [{}, 'double deletion'],
  [{ id: '2' }, 'error'],
])('two operations that both delete, the second with the query %j, count as: %s', (query, expected) => {
  const references = [
    ...refusedTwice(PAID, sent('DELETE')),
    serial(['b'], PAID, sent('DELETE', undefined, query)),
    serial(['a', 'b 409'], PAID),
    serial(['b', 'a 409'], PAID),
  ]
  expect(graded(recorded('race', ['a', 'b'], PAID), references).warning?.[0]!.kind ?? 'error').toBe(expected)
})

describe('a warning', () => {
  const warning = graded(LOST, [once(mailed(MAIL))])
  const error = graded(LOST, [once(mailed({ ...MAIL, text: 'Code: kqz' }))])
  const accepted = (known: string[]) =>
    [warning, error].map((one) => acceptingEntry(specWith({ known }), one) !== undefined)

  test('has an entry of known that accepts no error in the same data, while earlier entries accept both', () => {
    expect(accepted(knownEntriesFor(specWith(), [warning]))).toEqual([true, false])
    expect(accepted(knownEntriesFor(specWith(), [error]))).toEqual([true, true])
    expect(accepted(['lost: a'])).toEqual([true, true])
  })

  test('is a finding of its own, after an error with the same id', () => {
    const adviser = { adviceFor: () => ({ hints: [], isPossiblyHarmless: false }), damageOf: () => 'data' as const }
    expect(groupByCause(specWith(), adviser, [warning, error])).toEqual([[error], [warning]])
  })

  test('fails the check only if failOn says so', () => {
    const fails = (options = {}) => [warning, error].map((one) => findingOf(specWith(options), one).failsCheck)
    expect([fails({ failOn: 'warning' }), fails()]).toEqual([
      [true, true],
      [false, true],
    ])
  })
})

test('in a suite, a log needs a second route that writes it, and no later request may read it', () => {
  const finding = findingOf(
    specWith({ failOn: 'error' }),
    graded(FAILED, [once(logged(ENTRY))], { tableUses: 'later' }),
  )
  const hindsight = new Hindsight()
  const after = (route: string, [step] = LOGS) => {
    const taken = [{ service: 'db', key: step!.key, isCall: false, access: () => step! }]
    hindsight.add({ route, isRead: false, taken, before: new Map(), after: new Map() })
    const { severity, failsCheck, known } = hindsight.review(finding)
    return [severity, failsCheck, known[0]!.endsWith('(warning)')]
  }
  expect([after('POST /a'), after('POST /b'), after('GET /log', exchange('read log'))]).toEqual([
    ['error', true, false],
    ['warning', false, true],
    ['error', true, false],
  ])
})

test('in a suite, a log that is shown is a history until a request that writes reads it', () => {
  const finding = findingOf(specWith(), graded(...repeated(ENTRY), { tableUses: 'later' }))
  const hindsight = new Hindsight()
  const after = (route: string, isRead: boolean, steps = LOGS) => {
    const taken = steps.map((step) => ({ service: 'db', key: step.key, isCall: false, access: () => step }))
    hindsight.add({ route, isRead, taken, before: new Map(), after: new Map() })
    return hindsight.review(finding).warningReasons?.[0]?.kind ?? 'error'
  }
  after('POST /a', false)
  expect([
    after('POST /b', false),
    after('GET /log', true, exchange('read log')),
    after('POST /c', false),
    after('GET /unseen', true, [...exchange('read log'), ...exchange('commit orders', { key: 'UPDATE orders' })]),
  ]).toEqual(['log', 'error', 'history', 'error'])
})

test('a socket error is one crash, whichever statement its message quotes', () => {
  const crash = (message: string, code: string) =>
    graded(
      recorded(
        'lose',
        ['a 500'],
        {},
        { crashes: [{ service: 'api', message, shape: message, frame: undefined, code }] },
      ),
      [once(PAID)],
    )
  const adviser = {
    adviceFor: () => ({ hints: [], isPossiblyHarmless: false }),
    damageOf: () => 'availability' as const,
  }
  const crashes = [crash('select', 'ECONNRESET'), crash('insert', 'ECONNRESET'), crash('open', 'ENOENT')]
  expect(groupByCause(specWith(), adviser, crashes).map(({ length }) => length)).toEqual([2, 1])
})

test('a race and a fault in one log stay apart while a later request may still read it', () => {
  const references = [once(logged(ENTRY)), serial(['a', 'a'], logged(ENTRY))]
  const anomalies = [FAILED, recorded('race', ['a', 'a'], logged(ENTRY, ENTRY))].map((result) =>
    graded(result, references, use(true)),
  )
  const adviser = { adviceFor: () => ({ hints: [], isPossiblyHarmless: false }), damageOf: () => 'data' as const }
  const specs: Spec[] = [specWith(), { ...specWith(), tableUses: 'later' }]
  expect(specs.map((spec) => groupByCause(spec, adviser, anomalies).length)).toEqual([1, 2])
})
