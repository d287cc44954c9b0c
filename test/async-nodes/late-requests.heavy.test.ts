import { describe, expect, test } from 'vitest'
import { executeRun, outsidePromises, planRun, role } from '../../index.ts'
import { faultWords } from '../../reports/text/fault-words.ts'
import { sized } from '../support/extended.ts'
import { define, runWith, sleep } from './support.ts'
import { call } from './systems/http.mjs'

async function insist(path, body) {
  for (;;) {
    if (await call(`http://desk/${path}`, body).catch(() => false)) return
    await sleep(100)
  }
}

/** A guest checks in, stays for 40 ms and checks out. With the bug, a check-out does not say which stay it ends. */
function hotel(hasBug) {
  const desk = role({
    start(node) {
      const state = { stay: 0, isOccupied: false }
      node.serve(async (request) => {
        const { stay } = await request.json()
        const isCheckIn = request.url.endsWith('/in')
        node.note(`${isCheckIn ? 'in' : 'out'} ${stay}`)
        if (isCheckIn && stay > state.stay) Object.assign(state, { stay, isOccupied: true })
        if (!isCheckIn && (hasBug || stay === state.stay)) state.isOccupied = false
        return Response.json(true)
      })
      return state
    },
  })
  const guest = role({
    start: () => ({ stay: 0, isInRoom: false }),
    actions: {
      async visit(self) {
        await insist('in', { stay: ++self.stay })
        self.isInRoom = true
        await sleep(40)
        self.isInRoom = false
        await insist('out', { stay: self.stay })
      },
    },
  })
  const always = { 'a guest keeps the room': (all) => !all.guest[0]?.isInRoom || all.desk[0].isOccupied }
  return define({ desk, guest }, { always, actions: 30, timeoutMs: 3_600_000 })
}

describe('a request that its sender has given up', () => {
  const actions = [100, 6000].map((atMs) => [0, 'guest', 'visit', atMs])
  const held = (until) => ({
    kind: 'delay',
    atMs: 0,
    forMs: 0.002,
    probability: 1,
    delay: { shape: 'constant', ms: 10_000 },
    aim: { type: 'request', name: 'POST /out' },
    until,
  })

  test.each([
    [{ type: 'response', name: 'POST /in' }, 'in 1,out 1,in 2,out 1,out 2'],
    [{ type: 'request', name: 'POST /in' }, 'in 1,out 1,in 2,out 1,out 2'],
    [{ type: 'response', name: 'POST /out' }, 'in 1,out 1,out 1,in 2,out 2'],
    [{ type: 'response', name: 'POST /out', afterOperation: 1 }, 'in 1,out 1,in 2,out 2,out 1'],
    [{ type: 'response', name: 'POST /never' }, 'in 1,out 1,in 2,out 2,out 1'],
  ])('arrives just after the step %j, or when its delay ends', async (until, arrivals) => {
    const { trace } = await runWith(hotel(false), { actions, faults: [held(until)], calmAtMs: 12_000 })
    expect(trace.events.flatMap(({ notes }) => notes.map(({ event }) => event)).join()).toBe(arrivals)
  })

  test('is described with the step that it waits for', () => {
    expect(faultWords(held({ type: 'response', name: 'POST /in', afterOperation: 1 }))).toBe(
      'POST /out is held until just after the response to POST /in of a later action, for at most 10 s',
    )
  })
})

/** The violated properties of the runs that hold such requests, among 100 seeds. */
async function lateRunsOf(scenario, firstSeed) {
  await scenario.prepare()
  return await outsidePromises(() => {
    const plans = [19, 39, 59, 79, 99].map((offset) => planRun(scenario, firstSeed + offset, scenario.defaults))
    expect(plans.every(({ faults }) => faults.every(({ until }) => until !== undefined))).toBe(true)
    return plans.flatMap((plan) => executeRun(scenario, plan).violations.map(({ property }) => property))
  })
}

test.each(sized([1], [1, 1001, 2001]))(
  '100 runs from seed %i find a late request that ends a later session',
  async (seed) => {
    expect(await lateRunsOf(hotel(true), seed)).toContain('a guest keeps the room')
    expect(await lateRunsOf(hotel(false), seed)).toEqual([])
  },
)
