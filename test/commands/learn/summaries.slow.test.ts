import { expect, test } from 'vitest'
import { Keeper } from '../../../commands/learn/keeper.ts'
import { Viewer } from '../../../commands/learn/viewer.ts'
import { planRun } from '../../../explore/plan/plan-run.ts'
import type { Scenario } from '../../../explore/scenario/scenario.ts'
import { dhtKv } from '../../../scenarios/dht-kv.ts'
import { distriSearchOverlaps } from '../../../scenarios/overlaps/distrisearch.ts'
import { coffeeShop } from '../../../scenarios/pipelines/coffee-shop.ts'
import { temporaryFolder } from '../../support/temp-folder.ts'

/** The screen in the middle of a short run without faults. */
function screenOf(scenario: Scenario, event: number, keys = '', size = { columns: 120, rows: 40 }): string {
  const catalogue = { scenarios: [scenario], defaults: [], configPath: undefined, files: [] }
  const settings = { ...scenario.defaults, durationMs: 2_000 }
  const plan = planRun(scenario, 7, settings, { nemesis: [] })
  const viewer = new Viewer(scenario.name, new Keeper(catalogue, scenario, temporaryFolder()), plan)
  viewer.session.goTo(event)
  for (const key of keys) viewer.press(key)
  return viewer.draw(size, { colour: 0, unicode: false }).join('\n')
}

test('the nodes of a pipeline show their progress instead of their fields', () => {
  const screen = screenOf(coffeeShop, 600)
  expect(screen).toMatch(/broker[^]*\d+ queued, \d+ unacked[^]*\d sessions?, [^]*[1-9]\d* rows? done[^]*of \d answered/)
  expect(screen).not.toContain('log={')
})

test('a small terminal has room for the nodes of a pipeline and for its properties', () => {
  expect(screenOf(coffeeShop, 600, '', { columns: 80, rows: 24 })).toMatch(
    /broker.\d+ queued[^]*PROPERTIES[^]*nothing is kept/,
  )
})

test('a long delay stays apart from the name of its timer', () => {
  expect(screenOf(coffeeShop, 20, 'j'.repeat(40))).toMatch(/in [\d.]+ minutes +worker-1 timer idle/)
})

test('DistriSearch shows files and the leader, and counts the properties that hold', () => {
  const screen = screenOf(distriSearchOverlaps, 2_000)
  expect(screen).toMatch(/[1-9]\d* files? indexed/)
  expect(screen).toMatch(/^ {4}leader/m)
  expect(screen.match(/^ (?:so far )?ok (?!later).{13}/gm)).toEqual([expect.stringMatching(/ok \d\d properties/)])
})

test('the DHT shows its ring and keys on a small terminal', () => {
  const screen = screenOf(dhtKv, 1_000, '', { columns: 80, rows: 24 })
  expect(screen).toMatch(/(?:member|rebalancing), [1-9]\d* keys?[^]*ring n\d n\d/)
  expect(screen).not.toContain('asksToJoin')
})
