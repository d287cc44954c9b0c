import { expect, test } from 'vitest'
import { runInTurnsFor } from '../../explore/run/run.ts'
import { outsidePromises, planRun, role } from '../../index.ts'
import { define, notesOf, sleep } from './support.ts'

const SWAPPED = ['fetch', 'setTimeout', 'setInterval', 'WebSocket', 'Date', 'performance', 'localStorage', 'ownGlobal']

const readGlobals = () => [
  ...SWAPPED.map((name) => globalThis[name]),
  Math.random,
  process.nextTick,
  Object.getPrototypeOf(globalThis),
]

test.each([
  ['ends its turns', {}, false],
  ['throws in a turn', {}, true],
  ['is a tab', { browser: 'default' }, false],
])('between turns the globals are those of the host, if a node %s', async (_, options, throws) => {
  let duringTurn
  const start = () => {
    globalThis.ownGlobal = 1
    duringTurn = readGlobals()
    setInterval(() => {
      if (throws) throw new Error('in a turn')
    }, 500)
  }
  const scenario = define({ node: role({ ...options, start }) }, { actions: 0, longOutages: false })
  await scenario.prepare()
  const ofHost = readGlobals()
  const between = []
  const observer = { begins() {}, handled() {}, stepped: () => between.push(readGlobals()) }
  const plan = planRun(scenario, 1, scenario.defaults, { nemesis: [] })
  await outsidePromises(() => Array.from(runInTurnsFor(observer, scenario, plan)))
  expect(duringTurn[0]).not.toBe(ofHost[0])
  expect(between.length).toBeGreaterThan(0)
  for (const globals of [...between, readGlobals()])
    expect(globals.filter((value, index) => value !== ofHost[index])).toEqual([])
})

test('after each await, a node has its own globals again', async () => {
  const start = async (node) => {
    const own = [fetch, setTimeout, Date]
    globalThis.ownGlobal = node.id
    for (let turn = 0; turn < 3; turn++) {
      await sleep(10)
      const isOwn = [fetch, setTimeout, Date].every((value, index) => value === own[index])
      node.note(`${node.id} sees ${globalThis.ownGlobal} ${isOwn}`)
    }
  }
  expect(new Set(await notesOf({ a: start, b: start }))).toEqual(new Set(['a sees a true', 'b sees b true']))
})
