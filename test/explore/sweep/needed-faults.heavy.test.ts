import { describe, expect, test } from 'vitest'
import { always, eventually } from '../../../checks/property.ts'
import { exploreAll, role, smallSystem } from '../../../index.ts'
import { listEntries } from '../../../reports/known.ts'
import { simulate } from '../../../runner/vitest/simulate.ts'
import { define } from '../../async-nodes/support.ts'
import { sized } from '../../support/extended.ts'
import { smallStore } from '../support/small-store.ts'

const entriesOf = async (scenario, runs = 40) =>
  (await simulate(scenario, { runs, maxFailures: Infinity }, 'code')).failures.flatMap(listEntries)
const needsOf = (entries) => entries.map((entry) => /needs ([^,)]+)/.exec(entry)![1]).sort()

describe('a loss that needed an error of the proxy', () => {
  function notes({ keepsAll, known = [] }) {
    const server = role({
      start(node) {
        const saved = new Set()
        node.serve(async (request) => {
          const note = await request.text()
          if (keepsAll || saved.size === 0) saved.add(note)
          return new Response('ok')
        })
        return saved
      },
      read: (saved) => [...saved].sort(),
    })
    const save = async (_client, draw) =>
      void (await fetch('http://server/', { method: 'POST', body: draw.unique(), signal: AbortSignal.timeout(5000) }))
    const client = role({ start: () => ({}), actions: { save } })
    return define({ server, client }, { exactlyOnce: (saved) => saved, known })
  }

  test('is accepted after that error, and not without it', async () => {
    const known = await entriesOf(notes({ keepsAll: true }))
    expect(needsOf(known)).toEqual(['http-error'])
    expect((await simulate(notes({ keepsAll: true, known }), { runs: sized(40, 300) }, 'code')).verdict).toBe('ok')
    const { failures } = await simulate(notes({ keepsAll: false, known }), { runs: 40 }, 'code')
    expect(known[0]).toContain(failures[0]!.fingerprint)
    expect(failures[0]!.violation.because.join()).toContain('accepted only after http-error')
  })

  test('is not accepted by an entry of an earlier release, which asks to be accepted again', async () => {
    const known = (await entriesOf(notes({ keepsAll: true }))).map((entry) => entry.replace(', needs http-error', ''))
    const { failures } = await simulate(notes({ keepsAll: true, known }), { runs: 40 }, 'code')
    expect(failures[0]!.violation.because.join()).toContain('accept it again')
  })
})

describe('a server that forgets its lease when it restarts', () => {
  const hasLease = (view) => (view.node('n1').state?.hasLease === false ? 'no lease' : undefined)
  const leased = ({ isEverLeased = true, known = [], property = eventually('lease', hasLease) }) =>
    smallStore({
      known,
      defaults: { nodes: 1, clients: 0, operations: 0, durationMs: 1000 },
      faults: { kinds: ['kill', 'power-loss', 'pause', 'clock-jump', 'slow-process'], lostForGood: 0 },
      server: () => ({
        start(ctx) {
          const isFirstStart = ctx.disk.list().length === 0
          ctx.disk.append('started', new Uint8Array(1))
          ctx.disk.sync()
          return { hasLease: isEverLeased && isFirstStart }
        },
        onMessage: () => {},
      }),
      properties: [property],
    })

  test('gets an entry for each kind of crash, and these do not turn the property off', async () => {
    const known = await entriesOf(leased({}))
    expect(needsOf(known)).toEqual(['kill', 'power-loss'])
    expect((await simulate(leased({ known }), { runs: sized(40, 300), seed: 1000 }, 'code')).verdict).toBe('ok')
    expect((await simulate(leased({ known, isEverLeased: false }), { runs: 40 }, 'code')).verdict).toBe('violated')
  })

  test('is accepted and counted by a model check, but only after a crash', async () => {
    const property = always('lease', hasLease)
    const known = await entriesOf(leased({ property }))
    const check = (options) => {
      const scenario = leased({ property, ...options })
      return exploreAll(smallSystem(scenario, scenario.defaults), { kills: 1 })
    }
    expect(check({}).verdict).toBe('violated')
    const accepted = check({ known })
    expect([accepted.verdict, needsOf(Object.keys(accepted.known))]).toEqual(['ok', ['kill']])
    expect(check({ known, isEverLeased: false }).verdict).toBe('violated')
  })
})
